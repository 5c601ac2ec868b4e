quorate_library(audit
  SOURCES audit_log.cc events.cc line_limiter.cc
  USES base proto)
