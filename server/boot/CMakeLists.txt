quorate_library(boot
  SOURCES boot.cc damage_marker.cc disk_reserve.cc etcd_import.cc force_new_cluster.cc formation.cc logged_members.cc member_budget.cc
  USES base io storage mvcc raft membership apply wire wal budget discovery config guard process snapshot statemachine)
