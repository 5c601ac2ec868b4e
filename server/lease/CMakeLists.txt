quorate_library(lease
  SOURCES attached_keys.cc lessor.cc
  USES base proto io storage mvcc)
