quorate_library(membership
  SOURCES cluster.cc downgrade.cc ids.cc initial_cluster.cc member.cc reconfig_check.cc v2_store.cc version.cc
  USES base storage raft
  LINKS vendor::json)
