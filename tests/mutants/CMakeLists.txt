# The bug bank: each room's tests once more, linked to the variant of the room in which the planted bugs can be switched
# on. The tests' objects are those of the ordinary test programs.
quorate_test_library(mutants_main SOURCES main.cc USES base LINKS GTest::gmock)
target_compile_definitions(quorate_mutants_main PRIVATE QUORATE_SIMULATED)
function(quorate_mutants name)
  cmake_parse_arguments(M "" "" "TESTS;USES;LINKS" ${ARGN})
  list(TRANSFORM M_USES PREPEND "quorate::")
  set(objects)
  foreach(test IN LISTS M_TESTS)
    list(APPEND objects $<TARGET_OBJECTS:${test}_test>)
  endforeach()
  add_executable(mutants_${name} ${objects})
  set_target_properties(mutants_${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${PROJECT_BINARY_DIR}/tests")
  target_link_libraries(mutants_${name} PRIVATE quorate::mutants_main ${M_USES} quorate::test_support ${M_LINKS} GTest::gmock)
endfunction()

quorate_mutants(raft TESTS raft model walks USES raft_sim wire_sim)
target_sources(mutants_raft PRIVATE $<TARGET_OBJECTS:quorate_raft_model>)
quorate_mutants(wal TESTS wal USES wal_sim raft_sim io sim)
quorate_mutants(mvcc TESTS mvcc USES mvcc_sim proto storage_sim)
quorate_mutants(lease TESTS lease USES lease_sim storage_sim sim)
quorate_mutants(watch TESTS watch USES mvcc_sim proto storage_sim watch_sim)
quorate_mutants(apply TESTS apply USES apply_sim storage_sim sim)
quorate_mutants(membership TESTS membership USES membership_sim storage_sim)
quorate_mutants(snapshot TESTS snapshot USES snapshot_sim storage_sim bolt sim)
quorate_mutants(node TESTS node USES node_sim sim)
quorate_mutants(peer TESTS peer_pure USES peer_sim sim)
quorate_mutants(guard TESTS guard USES guard_sim sim)
quorate_mutants(cluster TESTS cluster_sim USES simulator statemachine LINKS vendor::mimalloc)
list(TRANSFORM QUORATE_PLANTED_LIBRARIES APPEND _planted OUTPUT_VARIABLE planted)
quorate_mutants(disasters TESTS operator_disasters
  USES ${planted} scene ctl_app backup_archive backup_offline bolt mvcc sim_cluster sim io base LINKS vendor::mimalloc)

# A part of the bank in every run, another one each day and commit; all of it by tests/mutants/run --all.
add_test(NAME mutants.some COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --seconds 20)
set_tests_properties(mutants.some PROPERTIES LABELS "sim;extended" TIMEOUT 1200 COST 20
  ENVIRONMENT "QUORATE_TESTS=${PROJECT_BINARY_DIR}/tests")
# The oracle of the disasters must be able to fail, so its bugs are checked in every run.
add_test(NAME mutants.disasters COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --of disasters)
set_tests_properties(mutants.disasters PROPERTIES LABELS "sim;extended" TIMEOUT 600 COST 35
  ENVIRONMENT "QUORATE_TESTS=${PROJECT_BINARY_DIR}/tests")
# So must the model checker's walks. These bugs need few of them; mutants.all also has the two rarer ones.
add_test(NAME mutants.walks COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run raft.commit_old_term raft.learned_commit_covers_whole_log
  raft.conflict_counts_as_divergence raft.read_without_round raft.read_before_first_commit raft.learner_counts_for_read
  raft.two_of_five_count_for_read raft.append_behind_one_of_two)
set_tests_properties(mutants.walks PROPERTIES LABELS "sim;extended" TIMEOUT 600 COST 20
  ENVIRONMENT "QUORATE_TESTS=${PROJECT_BINARY_DIR}/tests;QUORATE_WALKS=1000")
# And the cluster simulator's checks of renewals, fast elections and closing.
add_test(NAME mutants.cluster COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --of cluster)
set_tests_properties(mutants.cluster PROPERTIES LABELS "sim;extended" TIMEOUT 600 COST 15
  ENVIRONMENT "QUORATE_TESTS=${PROJECT_BINARY_DIR}/tests")
add_test(NAME mutants.names COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --names)
set_tests_properties(mutants.names PROPERTIES LABELS unit TIMEOUT 30)
add_test(NAME mutants.plant COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/plant_test.sh)
set_tests_properties(mutants.plant PROPERTIES LABELS unit TIMEOUT 30)
add_test(NAME mutants.all COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --all)
set_tests_properties(mutants.all PROPERTIES LABELS slow TIMEOUT 3600
  ENVIRONMENT "QUORATE_TESTS=${PROJECT_BINARY_DIR}/tests")
