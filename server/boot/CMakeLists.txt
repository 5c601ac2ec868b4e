quorate_library(boot
  SOURCES boot.cc damage_marker.cc disk_reserve.cc force_new_cluster.cc formation.cc storage_budget.cc
  USES base io storage raft membership wire wal discovery config guard process snapshot statemachine)
