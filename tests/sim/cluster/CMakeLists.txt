# The cluster simulator: the rooms' simulated variants, N members in one thread (README.md).
set(rooms raft wire wal snapshot storage mvcc lease membership watch apply peer node guard app)
list(TRANSFORM rooms APPEND _sim)
quorate_test_library(simulator
  SOURCES admin.cc checked_machine.cc checks.cc clients.cc cluster.cc injector.cc
    member.cc member_memory.cc member_network.cc member_services.cc
    network.cc oracle.cc plan.cc run.cc watchers.cc
  USES ${rooms} sim test_check HIDES test_support proto)

# Real members in the pods of the simulated Kubernetes. A program links either a room or its simulated variant, and these
# come together with the operator and all rooms that ship; so nothing bends or crashes inside a turn here. The server's
# rooms stand first: the operator has headers with the same names.
quorate_test_library(pod_servers SOURCES member_api.cc pod_servers.cc
  HIDES app config api guard proto test_check test_support USES sim etcdclient operator_kube LINKS vendor::json)
target_sources(quorate_pod_servers PRIVATE $<TARGET_OBJECTS:quorate_simulator>)
target_compile_definitions(quorate_pod_servers PRIVATE QUORATE_SIMULATED)

add_executable(quorate-sim main.cc)
target_link_libraries(quorate-sim PRIVATE quorate::simulator quorate::options vendor::mimalloc)

quorate_test(sim_site SOURCES site_test.cc USES raft_sim LABELS unit sim)
quorate_test(cluster_sim APART SOURCES sim_test.cc USES simulator LINKS vendor::mimalloc LABELS sim TIMEOUT 170)
