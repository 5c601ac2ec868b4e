quorate_library(lease
  SOURCES lessor.cc
  USES base proto io storage mvcc)
