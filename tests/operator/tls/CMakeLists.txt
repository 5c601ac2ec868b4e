quorate_test(operator_tls SOURCES keychain_test.cc renewal_test.cc secret_store_test.cc supplied_test.cc
  USES operator_tls operator_api operator_kube net etcdclient sim_kube sim io base
  LINKS vendor::json LABELS unit)
quorate_test(operator_tls_live SOURCES live_rotation_test.cc
  USES test_members test_peers operator_tls operator_api operator_kube net etcdclient sim_kube sim io base
  LINKS vendor::json LABELS contract TIMEOUT 120)
add_dependencies(operator_tls_live_test quorate-server)
quorate_test(operator_secrets SOURCES cluster_test.cc credentials_test.cc
  USES operated_cluster operator_access operator_tls net LINKS vendor::json LABELS unit sim)
