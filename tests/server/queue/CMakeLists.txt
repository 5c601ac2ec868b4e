quorate_test(queue SOURCES contender_test.cc
  USES base proto queue LABELS unit)
