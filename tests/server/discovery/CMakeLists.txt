quorate_test(discovery SOURCES dns_cluster_test.cc join_test.cc key_registry_test.cc url_registry_test.cc
  USES discovery io net proto rpc LINKS vendor::json LABELS unit)
quorate_test(discovery_process APART SOURCES discovery_process_test.cc discovery_service_process_test.cc
  USES test_members test_peers etcdclient base net LABELS conformance TIMEOUT 120)
add_dependencies(discovery_process_test quorate-server)
