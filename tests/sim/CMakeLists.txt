# quorate::sim: the simulated doors. Any test may link it; nothing that ships does.
quorate_test_library(sim SOURCES disk.cc USES io base)

quorate_test(sim SOURCES clock_test.cc disk_test.cc USES sim io base LABELS unit sim)

# The simulated Kubernetes API server, apart so that only the operator's tests link it.
quorate_test_library(sim_kube
  SOURCES copies.cc kube_api.cc kube_apply.cc kube_eviction.cc kube_garbage.cc kube_names.cc kube_store.cc
  USES operator_api operator_kube sim LINKS vendor::json)

# The rest of a simulated cluster: kubelets, volumes and etcd servers.
quorate_test_library(sim_cluster SOURCES etcd_users.cc etcd_world.cc kube_nodes.cc
  USES auth proto sim_kube etcdclient LINKS vendor::json)
