quorate_library(watch
  SOURCES catch_up.cc event.cc event_scan.cc groups.cc hub.cc matcher.cc round.cc
  USES base storage mvcc)
