# End-to-end tests on a real Kubernetes. Each script in cases/ is one ctest test. They share a local cluster (the "stage"), which
# e2e.setup starts and e2e.cleanup deletes, and each has its own namespace.
#   ctest --preset release -L e2e -j 5   runs those of CI
#   tests/e2e/run.sh NAME            runs one, after tests/e2e/run.sh setup
quorate_program(quorate-checker SOURCES checker.cc USES base etcdclient)
quorate_program(quorate-ask SOURCES ask.cc)
add_dependencies(default_tier quorate-checker quorate-ask)

set(case_environment "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin;QUORATE_E2E_LOGS=${PROJECT_BINARY_DIR}/e2e")
set(second_stage_environment "${case_environment};QUORATE_E2E_STAGE=operators")

foreach(step setup cleanup)
  add_test(NAME e2e.${step} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${step})
  set_tests_properties(e2e.${step} PROPERTIES LABELS "e2e;default" TIMEOUT 900 SKIP_RETURN_CODE 77 ENVIRONMENT "${case_environment}")
endforeach()
set_tests_properties(e2e.setup PROPERTIES FIXTURES_SETUP local_cluster)
set_tests_properties(e2e.cleanup PROPERTIES FIXTURES_CLEANUP "local_cluster;operators_stage")
add_test(NAME e2e.setup_operators COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh setup)
set_tests_properties(e2e.setup_operators PROPERTIES LABELS e2e TIMEOUT 900 COST 2000 SKIP_RETURN_CODE 77
  FIXTURES_REQUIRED local_cluster FIXTURES_SETUP operators_stage ENVIRONMENT "${second_stage_environment}")

# quorate_e2e_test(NAME SECONDS [CASE script] [SLOW] [SECOND_STAGE | OWN_CLUSTER | ALONE])
#   SECONDS       roughly how long it takes while five tests run at a time. The longest start first.
#   SLOW          It runs in the slow tier instead of CI, and needs a row in tiers/slow.txt.
#   SECOND_STAGE  It stops or installs the operator, or crashes Kubernetes' storage. Such tests take turns on a second stage.
#   OWN_CLUSTER   It starts its own Kubernetes. Such tests take turns, to limit the load.
#   ALONE         It compiles a release, takes measurements, floods the machine or changes the stage's nodes.
function(quorate_e2e_test name seconds)
  cmake_parse_arguments(ARG "SLOW;SECOND_STAGE;OWN_CLUSTER;ALONE" "CASE" "" ${ARGN})
  if(NOT ARG_CASE)
    set(ARG_CASE ${name})
  endif()
  add_test(NAME e2e.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run.sh ${ARG_CASE})
  math(EXPR timeout "600 + 4 * ${seconds}")
  set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT ${timeout} COST ${seconds} SKIP_RETURN_CODE 77
    RUN_SERIAL ${ARG_ALONE} FIXTURES_REQUIRED local_cluster ENVIRONMENT "${case_environment}")
  if(ARG_SLOW)
    set_tests_properties(e2e.${name} PROPERTIES LABELS slow TIMEOUT 7200)  # some first build a release or a tool
  endif()
  if(ARG_SECOND_STAGE)
    math(EXPR cost "1000 + ${seconds}")  # together they take longer than any other test
    set_tests_properties(e2e.${name} PROPERTIES COST ${cost} RESOURCE_LOCK operators_stage
      FIXTURES_REQUIRED "local_cluster;operators_stage" ENVIRONMENT "${second_stage_environment}")
  elseif(ARG_OWN_CLUSTER)
    set_tests_properties(e2e.${name} PROPERTIES RESOURCE_LOCK second_cluster)
  endif()
endfunction()

# CI runs these. A new case goes to the slow tier unless it covers more per second than one of them.
quorate_e2e_test(membership 220)
quorate_e2e_test(mission 170)
quorate_e2e_test(getting_started 165)
quorate_e2e_test(users 70)
quorate_e2e_test(network 35)
quorate_e2e_test(mistakes 20)
quorate_e2e_test(image 10)
quorate_e2e_test(no_collisions 10 OWN_CLUSTER)
quorate_e2e_test(quickstart 330 SECOND_STAGE)
quorate_e2e_test(chart 70 SECOND_STAGE)
quorate_e2e_test(own_storage 30 SECOND_STAGE)
set_property(TEST e2e.mission APPEND PROPERTY LABELS default)
# It frees a network, which a stage that is just starting could claim.
set_property(TEST e2e.no_collisions APPEND PROPERTY DEPENDS e2e.setup_operators)

# tests/run.sh --slow e2e
quorate_e2e_test(recovery 620 SLOW)
quorate_e2e_test(move 600 SLOW OWN_CLUSTER)
quorate_e2e_test(one_manifest 1600 SLOW OWN_CLUSTER)
quorate_e2e_test(strict_namespace 600 SLOW OWN_CLUSTER)
quorate_e2e_test(namespace_admin 420 SLOW OWN_CLUSTER)
quorate_e2e_test(kubeadm 40 SLOW)
quorate_e2e_test(platform 700 SLOW ALONE)
quorate_e2e_test(plugin 350 SLOW)
quorate_e2e_test(versions 280 SLOW)
quorate_e2e_test(helm_verbs 480 SLOW)
quorate_e2e_test(processes 500 SLOW OWN_CLUSTER)
quorate_e2e_test(operator_killed 200 SLOW SECOND_STAGE)
quorate_e2e_test(planned_stop 500 SLOW)
quorate_e2e_test(bitnami 360 SLOW)
quorate_e2e_test(encryption 340 SLOW)
quorate_e2e_test(volumes 320 SLOW)
quorate_e2e_test(etcd_images 320 SLOW)
quorate_e2e_test(encryption_live 300 SLOW)
quorate_e2e_test(applications 280 SLOW)
quorate_e2e_test(migration_auth 270 SLOW)
quorate_e2e_test(storage 260 SLOW)
quorate_e2e_test(backup 250 SLOW)
quorate_e2e_test(cert_manager 240 SLOW)
quorate_e2e_test(second_store 240 SLOW)
quorate_e2e_test(patroni 240 SLOW)
quorate_e2e_test(own_certificates 190 SLOW)
quorate_e2e_test(prometheus 180 SLOW)
quorate_e2e_test(recordings 240 SLOW)
quorate_e2e_test(production 120 SLOW)
quorate_e2e_test(migration 160 SLOW)
quorate_e2e_test(migration_tls 160 SLOW)
quorate_e2e_test(release_deletion 300 SLOW)
quorate_e2e_test(gitops 140 SLOW)
quorate_e2e_test(cluster_chart 130 SLOW)
quorate_e2e_test(narrow_role 120 SLOW)
quorate_e2e_test(namespace_restore 110 SLOW)
quorate_e2e_test(rehearsal 100 SLOW)
quorate_e2e_test(deleted_backups 110 SLOW)
quorate_e2e_test(partial_adoption 300 SLOW)
quorate_e2e_test(flipped_bit 100 SLOW)
quorate_e2e_test(etcdctl 90 SLOW)
quorate_e2e_test(local_cluster 90 SLOW OWN_CLUSTER)
quorate_e2e_test(olm 180 SLOW OWN_CLUSTER)
quorate_e2e_test(release 1500 SLOW ALONE)
quorate_e2e_test(upgrade 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_2 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_3 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_4 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_5 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_5_image 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_6 1500 SLOW ALONE)
quorate_e2e_test(upgrade_0_6_image 1500 SLOW ALONE)
quorate_e2e_test(shipped_image 180 SLOW ALONE)
quorate_e2e_test(random_operations 1800 SLOW ALONE)
quorate_e2e_test(many_clusters 780 SLOW ALONE)
quorate_e2e_test(operator_timings 600 SLOW ALONE)
quorate_e2e_test(sharing 360 SLOW ALONE)
quorate_e2e_test(restore_timings 360 SLOW ALONE)
quorate_e2e_test(move_timings 180 SLOW ALONE)
quorate_e2e_test(large_restore 300 SLOW ALONE)
quorate_e2e_test(nodes 180 SLOW ALONE)
quorate_e2e_test(archive_node 360 SLOW ALONE)
quorate_e2e_test(on_call 300 SLOW ALONE)
quorate_e2e_test(helm_verbs_long 900 SLOW CASE helm_verbs)
set_property(TEST e2e.helm_verbs_long APPEND PROPERTY ENVIRONMENT QUORATE_STEPS=60)

# The checks that the cases share can fail. This needs no Kubernetes.
add_test(NAME e2e_checks.controls COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/controls.sh)
set_tests_properties(e2e_checks.controls PROPERTIES LABELS conformance COST 40 TIMEOUT 600 ENVIRONMENT "${case_environment}")

foreach(script cpu_weight interrupted_down)
  add_test(NAME deploy.${script} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${script}.sh)
  set_tests_properties(deploy.${script} PROPERTIES LABELS unit TIMEOUT 60)
endforeach()

# What is derived from crds/ and the chart is up to date.
add_test(NAME deploy.manifests_are_in_sync COMMAND ${PROJECT_SOURCE_DIR}/deploy/sync.sh --check)
set_tests_properties(deploy.manifests_are_in_sync PROPERTIES LABELS unit TIMEOUT 30)

add_test(NAME deploy.scripts_parse COMMAND bash -c "find deploy tests .ci -name '*.sh' -o -path .ci/run | xargs -n1 bash -n"
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(deploy.scripts_parse PROPERTIES LABELS unit TIMEOUT 30)
