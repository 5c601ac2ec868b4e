quorate_library(wal
  SOURCES payloads.cc reader.cc record.cc repair.cc segment.cc writer.cc
  USES base io raft wire)
