quorate_library(lease
  SOURCES attached_keys.cc expiry_holds.cc lessor.cc
  USES base proto io storage mvcc)
