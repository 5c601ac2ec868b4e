quorate_library(wire
  SOURCES decode.cc encode.cc
  USES base raft)
