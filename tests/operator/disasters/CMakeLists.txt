# Seeded disasters against the whole operator and the real backup engine.
quorate_test(operator_disasters
  SOURCES accounts.cc backup_pods.cc checks.cc data_model.cc data_servers.cc disasters_test.cc drill.cc ledger.cc
    manifests.cc moves.cc oracle.cc planned_stops.cc planned_stops_test.cc recreation.cc retention.cc sequences_test.cc site.cc user.cc
    short_drills_test.cc ../../backup/engine/model_cluster.cc
  USES scene ctl_app backup_archive backup_offline bolt mvcc sim_cluster sim io base
  LINKS vendor::json vendor::mimalloc LABELS sim extended COST 200)
# A sample. full.disasters runs every test, with more seeds.
set_tests_properties(operator_disasters PROPERTIES
  ENVIRONMENT "QUORATE_SEEDS=1;QUORATE_SEQUENCES=5;GTEST_FILTER=-*SeedsThatHaveFoundFaults")
