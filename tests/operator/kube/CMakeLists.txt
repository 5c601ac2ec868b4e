quorate_test(operator_kube SOURCES client_test.cc kubeconfig_test.cc
  object_test.cc undeclared_fields_test.cc
  USES operator_kube sim_kube sim io base LINKS vendor::json LABELS unit)
quorate_test(operator_kube_rest SOURCES ipv6_test.cc rest_client_test.cc
  USES operator_kube net io base test_peers LINKS vendor::json vendor::openssl LABELS unit)
