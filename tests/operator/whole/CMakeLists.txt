# The whole operator beside a simulated Kubernetes, whose pods run real members.
quorate_test(operator_whole APART SOURCES lifecycle_test.cc
  USES scene pod_servers operator_app operator_kube sim_cluster sim_kube sim io base
  LINKS vendor::json vendor::mimalloc LABELS sim TIMEOUT 300)
