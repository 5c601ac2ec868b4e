quorate_test(operator_app SOURCES etcd_metrics_test.cc http_endpoint_test.cc member_status_test.cc options_test.cc
  USES operator_app operator_config operator_runtime net base test_peers LABELS unit)
# The whole operator beside a simulated Kubernetes.
quorate_test_library(scene SOURCES cluster_scenarios.cc backup_task_scenarios.cc object_events.cc fault_injector.cc
    saved_objects.cc scene.cc
  USES operator_access proto operator_app sim_cluster LINKS vendor::json)

quorate_test(operator_scenarios APART
  SOURCES end_to_end_test.cc reattach_test.cc seeds_test.cc scenarios_test.cc upgrade_test.cc users_test.cc
  USES scene operator_app operator_access operator_config operator_runtime operator_kube sim_cluster sim_kube sim io base
  LINKS vendor::json vendor::mimalloc LABELS sim TIMEOUT 900 COST 100 ENVIRONMENT QUORATE_SEEDS=80)
add_test(NAME operator_scenarios.every_fault COMMAND operator_scenarios_test --gtest_filter=ScenariosTest.*)
set_tests_properties(operator_scenarios.every_fault PROPERTIES LABELS slow TIMEOUT 3600 ENVIRONMENT QUORATE_ONE_IN=1
  FAIL_REGULAR_EXPRESSION "${QUORATE_NO_TEST_RAN}")
quorate_test(operator_malformed SOURCES malformed_test.cc USES scene operator_app base
  LINKS vendor::json vendor::mimalloc LABELS sim extended ENVIRONMENT QUORATE_RUNS=15)
add_test(NAME seeds.malformed_objects COMMAND operator_malformed_test)
set_tests_properties(seeds.malformed_objects PROPERTIES LABELS slow TIMEOUT 1800 ENVIRONMENT QUORATE_RUNS=100000)
quorate_test(operator_release SOURCES release_test.cc release_deletion_test.cc image_test.cc platform_test.cc
    root_password_test.cc node_loss_test.cc tracking_test.cc waiting_test.cc
  USES scene operator_app operator_access operator_kube base
    operator_controllers operator_controllers_auth operator_pki
  LINKS vendor::json vendor::mimalloc LABELS sim)
target_compile_definitions(operator_release_test PRIVATE QUORATE_VERSION="${PROJECT_VERSION}")
quorate_test(operator_fleet SOURCES cross_namespace_fleet_test.cc USES scene operator_app operator_kube base
  LINKS vendor::json vendor::mimalloc LABELS sim COST 20)
add_test(NAME full.fleet COMMAND operator_fleet_test --gtest_filter=*ABadDefault*)
set_tests_properties(full.fleet PROPERTIES LABELS slow TIMEOUT 3600 ENVIRONMENT QUORATE_NAMESPACES=200
  FAIL_REGULAR_EXPRESSION "${QUORATE_NO_TEST_RAN}")
# A separate program, because it asks the C library's malloc how much memory a cluster needs.
quorate_test(operator_many SOURCES many_clusters_test.cc USES scene operator_app LINKS vendor::json LABELS slow)
quorate_test(operator_real APART SOURCES real_apiserver_test.cc
  USES operator_kube io base test_peers LINKS vendor::json LABELS contract TIMEOUT 180)
add_dependencies(operator_real_test quorate-operator)
