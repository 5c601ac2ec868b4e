quorate_library(watch
  SOURCES catch_up.cc event.cc hub.cc matcher.cc
  USES base mvcc)
