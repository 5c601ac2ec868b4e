quorate_test(watch SOURCES hub_property_test.cc hub_test.cc matcher_test.cc round_test.cc
  USES base mvcc proto storage watch LABELS unit)
