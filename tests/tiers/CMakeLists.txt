# Exit code 77 means "skipped" for every test. CMake 3.25 cannot change a test of another directory, but ctest can, and it
# reads this directory last.
quorate_collect(tests "${PROJECT_SOURCE_DIR}/tests" TESTS)
file(CONFIGURE OUTPUT skips.cmake CONTENT "set_tests_properties(${tests} PROPERTIES SKIP_RETURN_CODE 77)\n")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_BINARY_DIR}/skips.cmake")

add_test(NAME tiers.every_test_is_in_one COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/check.py ${PROJECT_BINARY_DIR})
add_test(NAME tiers.runner COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/runner_test.py)
add_test(NAME tiers.inputs COMMAND python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/inputs_test.py ${PROJECT_BINARY_DIR})
set_tests_properties(tiers.every_test_is_in_one tiers.runner tiers.inputs PROPERTIES LABELS "unit;extended" TIMEOUT 600 COST 20)

# The slow tests that run a script or a test program with larger settings. Each has a row in slow.txt, as do the slow
# tests that other directories define.

# quorate_slow_test(<name> [VARIABLE=value...] <command>...): the command runs in the root of the repository.
function(quorate_slow_test name)
  add_test(NAME ${name} COMMAND env ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS slow TIMEOUT 10800 SKIP_RETURN_CODE 77
    FAIL_REGULAR_EXPRESSION "${QUORATE_NO_TEST_RAN}" ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
endfunction()

quorate_slow_test(conformance.etcd_suite_mixed tests/conformance/suite/run --build ${PROJECT_BINARY_DIR} --mixed)
quorate_slow_test(conformance.etcd_versions tests/peers/etcd-versions)
quorate_slow_test(conformance.etcd_migration python3 -B tests/server/app/scripts/migration_test.py)

quorate_slow_test(platforms.arm64 tests/release/arm64.sh)
quorate_slow_test(platforms.dockerfile tests/release/dockerfile.sh)
quorate_slow_test(platforms.compose tests/release/compose.sh)
quorate_slow_test(platforms.static deploy/debian13.sh tests/install/static.sh amd64 arm64)
quorate_slow_test(platforms.newest_libraries tests/release/newest_libraries.sh)
quorate_slow_test(platforms.oldest_kubernetes tests/release/kubernetes_version.sh --oldest mission cluster_chart)
quorate_slow_test(platforms.newest_kubernetes tests/release/kubernetes_version.sh --cluster mission membership users)

quorate_slow_test(debian13.default deploy/debian13.sh tests/run.sh)

# These test the programs of the release. CI runs samples of chaos, the sweep and the matrix with its own build.
set(on_debian13 tests/release/debian13.sh)
quorate_slow_test(full.chaos ${on_debian13} bin/quorate-chaos
  tests/chaos/run --minutes 2 --round-seconds 60 --members 0 --faults 13)
quorate_slow_test(storage_faults.all ${on_debian13} bin/libquorate-faults.so bin/quorate-move-to-level
  python3 -B tests/storage_faults/sweep.py)
quorate_slow_test(storage_faults.sample ${on_debian13} bin/libquorate-faults.so bin/quorate-move-to-level
  python3 -B tests/storage_faults/sweep.py --sample 30)
# The earlier release is built outside of Debian 13, with the older RocksDB.
quorate_slow_test(debian13.rollback sh -c "image=$(tests/peers/install-release e3cedffc) && \
  exec ${on_debian13} python3 -B tests/server/app/scripts/mixed_releases.py \"$image\"")
# Other projects' tests and clients keep the curl, Python and PostgreSQL with which their expected results were recorded.
quorate_slow_test(judges.robustness ${on_debian13} --only-programs tests/conformance/suite/run --suite robustness)
quorate_slow_test(judges.kubernetes ${on_debian13} --only-programs tests/conformance/suite/kubernetes)
quorate_slow_test(judges.etcd_3_7 ${on_debian13} --only-programs tests/conformance/suite/run --newest)
quorate_slow_test(partial_failures.matrix ${on_debian13} --only-programs tests/partial_failures/run --matrix)
quorate_slow_test(partial_failures.three_faults ${on_debian13} --only-programs tests/partial_failures/run --matrix --reuse etcd
  leader-stall cut-one-tls restart)
set_tests_properties(judges.robustness judges.kubernetes judges.etcd_3_7 partial_failures.matrix partial_failures.three_faults
  PROPERTIES RUN_SERIAL TRUE)

foreach(kind thread address)
  quorate_slow_test(sanitizers.${kind}.server tests/sanitizers/run ${kind} --group server --chaos 2)
  quorate_slow_test(sanitizers.${kind}.operator tests/sanitizers/run ${kind} --group operator)
  quorate_slow_test(sanitizers.${kind}.backup tests/sanitizers/run ${kind} --group backup)
endforeach()

# The full size of the tests of which CI runs a sample.
quorate_slow_test(full.cluster_sim $<TARGET_FILE:cluster_sim_test> --gtest_filter=SimTest.FreshSeeds*)
quorate_slow_test(full.disasters QUORATE_SEEDS=50 $<TARGET_FILE:operator_disasters_test>)
set_tests_properties(full.disasters PROPERTIES COST 2000)  # the longest of its batch starts first
quorate_slow_test(full.operator QUORATE_SEEDS=2000 $<TARGET_FILE:operator_scenarios_test> --gtest_filter=*Seeds*)
quorate_slow_test(full.operator_states QUORATE_STATES=2000000 $<TARGET_FILE:operator_states_test>)
quorate_slow_test(full.walks $<TARGET_FILE:walks_test>)
quorate_slow_test(full.planner QUORATE_WALKS=300 $<TARGET_FILE:operator_plan_test>)
quorate_slow_test(full.malformed_objects QUORATE_RUNS=100 $<TARGET_FILE:operator_malformed_test>)
quorate_slow_test(full.requests $<TARGET_FILE:requests_test> --gtest_filter=RequestsTest.*)
quorate_slow_test(full.command_lines $<TARGET_FILE:ctl_differential_test>)
quorate_slow_test(full.starts $<TARGET_FILE:quorate-starts> --starts 200 --jobs 8)
quorate_slow_test(full.certificates python3 -B tests/conformance/certificates/compare.py --bin ${PROJECT_BINARY_DIR}/bin)

quorate_slow_test(tidy.lint_all tests/tidy/lint.py --build ${PROJECT_BINARY_DIR} --since f95134ee --added)
quorate_slow_test(tidy.thread_safety tests/tidy/thread-safety.sh)

quorate_slow_test(seeds.cluster_sim $<TARGET_FILE:quorate-sim> --hours 0.17)
quorate_slow_test(seeds.raft QUORATE_RAFT_SEEDS=30000 $<TARGET_FILE:raft_test>)
quorate_slow_test(seeds.node QUORATE_NODE_SEEDS=3000 $<TARGET_FILE:node_test>)
quorate_slow_test(seeds.planner QUORATE_WALKS=3000 $<TARGET_FILE:operator_plan_test>)
quorate_slow_test(seeds.operator QUORATE_SEEDS=10000 $<TARGET_FILE:operator_scenarios_test> --gtest_filter=*Seeds*)
quorate_slow_test(seeds.operator_with_servers QUORATE_SEEDS=1000 $<TARGET_FILE:operator_whole_test>)
quorate_slow_test(seeds.disasters QUORATE_SEEDS=150 $<TARGET_FILE:operator_disasters_test>)
quorate_slow_test(seeds.sequences QUORATE_SEQUENCES=0 $<TARGET_FILE:operator_disasters_test> --gtest_filter=SequencesTest.*)
quorate_slow_test(seeds.newest_copy QUORATE_EVENTS=5 QUORATE_SEEDS=100000 $<TARGET_FILE:operator_newest_copy_test>)
quorate_slow_test(seeds.backup_histories QUORATE_HISTORIES=10000 $<TARGET_FILE:backup_histories_test>)
quorate_slow_test(seeds.backup_databases QUORATE_RUNS=1000 $<TARGET_FILE:backup_databases_test>)
quorate_slow_test(seeds.backup_faults QUORATE_RUNS=5000 $<TARGET_FILE:backup_faults_test>)
quorate_slow_test(seeds.backup_killed QUORATE_RUNS=100 $<TARGET_FILE:backup_kill_test>)
quorate_slow_test(seeds.state_machine QUORATE_SEEDS=50 $<TARGET_FILE:conformance_test>)
quorate_slow_test(seeds.requests QUORATE_REQUESTS=50000 $<TARGET_FILE:requests_test> --gtest_filter=RequestsTest.*)
quorate_slow_test(seeds.command_lines QUORATE_LINES=20000 $<TARGET_FILE:ctl_differential_test>)
quorate_slow_test(seeds.starts $<TARGET_FILE:quorate-starts> --starts 2000 --jobs 8)

quorate_slow_test(chaos.long tests/chaos/run --minutes 20 --members 0)
quorate_slow_test(chaos.delays tests/chaos/run --delays --minutes 20 --pause-ms 50)
quorate_slow_test(chaos.kill_all tests/chaos/run --kill-all 200)

quorate_slow_test(partial_failures.all tests/partial_failures/run)
quorate_slow_test(partial_failures.five_with_tls tests/partial_failures/run --members 5 --tls --round-trip 10ms)
quorate_slow_test(partial_failures.distant tests/partial_failures/run --round-trip 80ms writers-* mixed renewal-*
  disk-stall-* link-*)
quorate_slow_test(partial_failures.etcd tests/partial_failures/run --server etcd --timeout 2m)

quorate_slow_test(fuzz.all tests/fuzz/run --seconds 10)
quorate_slow_test(fuzz.long tests/fuzz/run --seconds 60)

quorate_slow_test(bench.operator_memory QUORATE_CLUSTERS=1000 $<TARGET_FILE:operator_many_test> --gtest_filter=*MiB)
quorate_slow_test(bench.operator_idle QUORATE_CLUSTERS=1000 $<TARGET_FILE:operator_many_test> --gtest_filter=*Idle*)
quorate_slow_test(bench.long_archive QUORATE_ARCHIVE_SECONDS=86400 $<TARGET_FILE:backup_histories_test>
  --gtest_filter=LongArchiveTest.*)
quorate_slow_test(bench.large_backup tests/bench/large-backup --gib 2)
quorate_slow_test(bench.many_clients tests/bench/many_clients)
quorate_slow_test(bench.compare_all tests/bench/compare --pairs 1 --seconds 10 --gb 0.1)
quorate_slow_test(bench.pod tests/bench/compare --only pod --quick)
quorate_slow_test(bench.loop tests/bench/compare --only loop --pairs 1)
quorate_slow_test(bench.apiserver tests/bench/compare --only apiserver --pairs 1)
quorate_slow_test(bench.apply $<TARGET_FILE:apply_bench>)
quorate_slow_test(bench.rpc_echo $<TARGET_FILE:rpc_echo_bench>)
quorate_slow_test(bench.sync_beside tests/bench/sync_beside)
