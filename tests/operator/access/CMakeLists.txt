quorate_test(operator_access SOURCES accounts_test.cc connection_test.cc
  USES operator_access operator_api operator_kube net etcdclient sim_cluster sim io base
  LINKS vendor::json LABELS unit)
quorate_test(operator_access_live SOURCES live_test.cc
  USES test_members operator_access operator_api operator_kube test_peers etcdclient base net http LABELS contract TIMEOUT 120)
add_dependencies(operator_access_live_test quorate-server quoratectl)
quorate_test(operator_access_schema SOURCES real_schema_test.cc
  USES operator_api operator_kube io base test_peers LINKS vendor::json LABELS contract TIMEOUT 180)
