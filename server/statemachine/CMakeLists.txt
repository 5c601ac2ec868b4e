quorate_library(statemachine
  SOURCES incoming.cc machine.cc outgoing.cc prefetcher.cc received_files.cc replay.cc revocation.cc verify_database.cc
  USES base proto io storage auth mvcc lease raft membership apply wire wal node watch snapshot)
