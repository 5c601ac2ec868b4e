quorate_library(bolt
  SOURCES reader.cc writer.cc
  USES base io)
