quorate_test(operator_tls SOURCES certificate_store_test.cc renewal_test.cc secret_store_test.cc supplied_test.cc
    client_access_test.cc issuer_scope_test.cc
  USES operator_pki operator_api operator_kube net etcdclient sim_kube sim io base
  LINKS vendor::json LABELS unit)
quorate_test(operator_tls_live SOURCES live_rotation_test.cc
  USES test_members test_peers operator_pki operator_api operator_kube net etcdclient sim_kube sim io base http
  LINKS vendor::json LABELS contract TIMEOUT 120)
add_dependencies(operator_tls_live_test quorate-server)
quorate_test(operator_secrets SOURCES cluster_test.cc credentials_test.cc
  USES operated_cluster operator_access operator_pki net operator_controllers_auth operator_controllers_cluster LINKS vendor::json LABELS unit sim)
