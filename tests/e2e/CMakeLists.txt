# End-to-end tests on a real Kubernetes. Each script in cases/ is one ctest test. They share a local cluster (the "stage"), which
# e2e.setup starts and e2e.cleanup deletes, and each has its own namespace.
#   ctest --preset release -L e2e    runs all of them
#   tests/e2e/run.sh NAME            runs one, after tests/e2e/run.sh setup
quorate_program(quorate-checker SOURCES checker.cc USES base etcdclient)
quorate_program(quorate-ask SOURCES ask.cc)
add_dependencies(default_tier quorate-checker quorate-ask)

# quorate_e2e_test(NAME TIMEOUT seconds [COST number] [OPERATOR shares|stops] [LOCKS lock...])
# tests/run.sh runs five at a time, the highest COST first. Most share the operator of the first stage (resources.json). Tests that
# stop, kill or install the operator take turns on a second stage. Tests that start their own Kubernetes take the lock
# second_cluster, to limit the load.
set(case_environment "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin;QUORATE_E2E_LOGS=${PROJECT_BINARY_DIR}/e2e")
function(quorate_e2e_test name)
  cmake_parse_arguments(S "" "TIMEOUT;COST;OPERATOR" "LOCKS" ${ARGN})
  add_test(NAME e2e.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${name})
  set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT ${S_TIMEOUT} FIXTURES_REQUIRED local_cluster
    ENVIRONMENT "${case_environment}")
  if(S_COST)
    set_tests_properties(e2e.${name} PROPERTIES COST ${S_COST})
  endif()
  if(S_OPERATOR STREQUAL "shares")
    set_tests_properties(e2e.${name} PROPERTIES RESOURCE_GROUPS operator:1)
  elseif(S_OPERATOR STREQUAL "stops")
    list(APPEND S_LOCKS operators_stage)
    set_tests_properties(e2e.${name} PROPERTIES FIXTURES_REQUIRED "local_cluster;operators_stage"
      ENVIRONMENT "${case_environment};QUORATE_E2E_STAGE=operators")
  endif()
  if(S_LOCKS)
    set_tests_properties(e2e.${name} PROPERTIES RESOURCE_LOCK "${S_LOCKS}")
  endif()
endfunction()

foreach(step setup cleanup)
  add_test(NAME e2e.${step} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${step})
  set_tests_properties(e2e.${step} PROPERTIES LABELS "e2e;default" TIMEOUT 900 ENVIRONMENT "${case_environment}")
endforeach()
set_tests_properties(e2e.setup PROPERTIES FIXTURES_SETUP local_cluster)
set_tests_properties(e2e.cleanup PROPERTIES FIXTURES_CLEANUP "local_cluster;operators_stage")
add_test(NAME e2e.setup_operators COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh setup)
set_tests_properties(e2e.setup_operators PROPERTIES LABELS e2e TIMEOUT 900 COST 300 FIXTURES_REQUIRED local_cluster
  FIXTURES_SETUP operators_stage ENVIRONMENT "${case_environment};QUORATE_E2E_STAGE=operators")

quorate_e2e_test(mission TIMEOUT 900 COST 110 OPERATOR shares)
set_property(TEST e2e.mission APPEND PROPERTY LABELS default)

quorate_e2e_test(getting_started TIMEOUT 900 COST 190 OPERATOR shares)
quorate_e2e_test(recovery TIMEOUT 2400 COST 250 OPERATOR shares)
quorate_e2e_test(backup TIMEOUT 1800 COST 200)
quorate_e2e_test(migration TIMEOUT 600 COST 150 OPERATOR shares)
quorate_e2e_test(etcd_images TIMEOUT 1800 COST 180 OPERATOR shares)
quorate_e2e_test(encryption TIMEOUT 1800 COST 201 OPERATOR shares)
quorate_e2e_test(repair TIMEOUT 900 COST 109 OPERATOR shares)
quorate_e2e_test(flipped_bit TIMEOUT 900 COST 107 OPERATOR shares)
quorate_e2e_test(scale TIMEOUT 900 COST 108 OPERATOR shares)
quorate_e2e_test(etcdctl TIMEOUT 900 COST 106 OPERATOR shares)
quorate_e2e_test(mistakes TIMEOUT 900 COST 105 OPERATOR shares)
quorate_e2e_test(volumes TIMEOUT 1800 COST 115 OPERATOR shares)
quorate_e2e_test(users TIMEOUT 600 COST 104 OPERATOR shares)
quorate_e2e_test(namespace_restore TIMEOUT 900 COST 116 OPERATOR shares)
quorate_e2e_test(own_certificates TIMEOUT 1200 COST 114 OPERATOR shares)
quorate_e2e_test(network TIMEOUT 600 COST 102 OPERATOR shares)
quorate_e2e_test(versions TIMEOUT 900 COST 112 OPERATOR shares)
quorate_e2e_test(broken_version TIMEOUT 900 COST 111 OPERATOR shares)
quorate_e2e_test(storage TIMEOUT 1800 COST 113 OPERATOR shares)
quorate_e2e_test(plugin TIMEOUT 1800 COST 204 OPERATOR shares)
quorate_e2e_test(cluster_chart TIMEOUT 1200 COST 117 OPERATOR shares)
quorate_e2e_test(helm_verbs TIMEOUT 1800 COST 203 OPERATOR shares)
quorate_e2e_test(strict_namespace TIMEOUT 1200 COST 121 OPERATOR shares)
quorate_e2e_test(gitops TIMEOUT 1800 COST 118 OPERATOR shares)
quorate_e2e_test(applications TIMEOUT 1800 COST 119 OPERATOR shares)
quorate_e2e_test(migration_auth TIMEOUT 1200 COST 149 OPERATOR shares)
quorate_e2e_test(prometheus TIMEOUT 1200 COST 120 OPERATOR shares)
quorate_e2e_test(quickstart TIMEOUT 900 COST 247 OPERATOR stops)
quorate_e2e_test(chart TIMEOUT 900 COST 248 OPERATOR stops)
quorate_e2e_test(operator_killed TIMEOUT 2400 COST 246 OPERATOR stops)
quorate_e2e_test(image TIMEOUT 900 COST 101)
quorate_e2e_test(own_storage TIMEOUT 900 COST 199 LOCKS second_cluster)
quorate_e2e_test(local_cluster TIMEOUT 900 COST 198 LOCKS second_cluster)
quorate_e2e_test(no_collisions TIMEOUT 900 COST 197 LOCKS second_cluster)  # a new cluster would take the network that it frees

# The long ones: tests/run.sh --slow e2e
foreach(case large_restore random_operations many_clusters operator_timings upgrade upgrade_0_2 nodes second_store release olm
    migration_tls patroni upgrade_0_3 upgrade_0_4 encryption_live cert_manager sharing)
  add_test(NAME e2e.${case} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${case})
  set_tests_properties(e2e.${case} PROPERTIES LABELS slow TIMEOUT 7200 FIXTURES_REQUIRED local_cluster
    ENVIRONMENT "${case_environment}")
endforeach()
add_test(NAME e2e.helm_verbs_long COMMAND bash -c "QUORATE_SEED=$RANDOM QUORATE_STEPS=60 ${CMAKE_CURRENT_SOURCE_DIR}/run.sh helm_verbs")
set_tests_properties(e2e.helm_verbs_long PROPERTIES LABELS slow TIMEOUT 7200 FIXTURES_REQUIRED local_cluster
  ENVIRONMENT "${case_environment}")

# The checks that the cases share can fail. This needs no Kubernetes.
add_test(NAME e2e_checks.controls COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/controls.sh)
set_tests_properties(e2e_checks.controls PROPERTIES LABELS conformance TIMEOUT 600 ENVIRONMENT "${case_environment}")

# What is derived from crds/ and the chart is up to date.
add_test(NAME deploy.manifests_are_in_sync COMMAND ${PROJECT_SOURCE_DIR}/deploy/sync.sh --check)
set_tests_properties(deploy.manifests_are_in_sync PROPERTIES LABELS unit TIMEOUT 30)

add_test(NAME deploy.scripts_parse COMMAND bash -c "find deploy tests .ci -name '*.sh' -o -path .ci/run | xargs -n1 bash -n"
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(deploy.scripts_parse PROPERTIES LABELS unit TIMEOUT 30)
