# Seeded disasters against the whole operator and the real backup engine.
quorate_test(operator_disasters
  SOURCES backup_pods.cc data_model.cc data_servers.cc disasters_test.cc drill.cc ../../backup/engine/model_cluster.cc
  USES scene ctl_app backup_archive backup_offline bolt mvcc sim_cluster sim io base
  LINKS vendor::json vendor::mimalloc LABELS sim extended COST 20)
