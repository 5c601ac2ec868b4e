quorate_library(bolt
  SOURCES page_stream.cc reader.cc stream_reader.cc writer.cc
  USES base io)
