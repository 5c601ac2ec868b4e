quorate_library(statemachine
  SOURCES incoming.cc machine.cc replay.cc revocation.cc snapshot_file.cc
  USES base proto io storage auth mvcc lease raft membership apply wire wal node watch snapshot)
