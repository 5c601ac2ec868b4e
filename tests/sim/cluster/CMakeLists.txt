# The cluster simulator: the libraries' simulated variants, N members in one thread (README.md).
set(libraries raft wire wal snapshot storage mvcc lease membership watch apply peer node reads guard statemachine
  api_coordination)
list(TRANSFORM libraries APPEND _sim)
quorate_test_library(simulator
  SOURCES admin.cc checked_machine.cc checkpoint_files.cc checks.cc clients.cc closing_checks.cc cluster.cc
    fitness_monitors.cc injector.cc lease_checks.cc member.cc member_memory.cc member_network.cc member_renewals.cc
    member_services.cc network.cc oracle.cc plan.cc run.cc stream_readers.cc watchers.cc
  USES test_support proto fitness ${libraries} sim test_check)

# Real members in the pods of the simulated Kubernetes. A program links either a library or its simulated variant, and these
# come together with the operator and all libraries that ship; so the fault injection points are off here.
quorate_test_library(pod_servers SOURCES member_api.cc pod_servers.cc USES app config api guard proto test_check test_support sim etcdclient operator_kube LINKS vendor::json)
target_sources(quorate_pod_servers PRIVATE $<TARGET_OBJECTS:quorate_simulator>)
target_compile_definitions(quorate_pod_servers PRIVATE QUORATE_SIMULATED)

add_executable(quorate-sim main.cc)
target_link_libraries(quorate-sim PRIVATE quorate::simulator quorate::options vendor::mimalloc)

quorate_test(sim_site SOURCES site_test.cc USES raft_sim LABELS sim)
quorate_test(cluster_sim APART SOURCES fitness_test.cc old_disks_test.cc scenarios_test.cc sim_test.cc
  USES simulator statemachine LINKS vendor::mimalloc LABELS sim TIMEOUT 360
  EXCEPT "SimTest.FreshSeeds*")

# A sample of fresh seeds. The release gate runs more (full.cluster_sim).
set(run_seeds [[first=${QUORATE_SEED_BASE:-1} && exec "$0" --seeds "$first-$((first + $1 - 1))"]])
add_test(NAME cluster_sim.sample COMMAND sh -c "${run_seeds}" $<TARGET_FILE:quorate-sim> 50)
set_tests_properties(cluster_sim.sample PROPERTIES LABELS "sim;extended" TIMEOUT 600 COST 40)
