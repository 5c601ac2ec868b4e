quorate_library(boot
  SOURCES boot.cc disk_reserve.cc force_new_cluster.cc formation.cc
  USES base io storage raft membership wire wal discovery config guard process snapshot statemachine)
