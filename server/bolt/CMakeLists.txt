quorate_library(bolt
  SOURCES reader.cc stream_reader.cc writer.cc
  USES base io)
