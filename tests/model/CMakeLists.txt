# The model checker: the real raft::Core as transition function.
quorate_test_library(raft_model SOURCES branches.cc events.cc member.cc promises.cc scenarios.cc space.cc transcript.cc walk.cc
  USES raft wire base)
quorate_test(model APART SOURCES model_test.cc USES raft_model LABELS sim default TIMEOUT 120)
# CI runs a tenth of full.walks, without the branches: even a few of those take a minute.
quorate_test(walks SOURCES walk_test.cc USES raft_model LABELS sim extended)
set_tests_properties(walks PROPERTIES ENVIRONMENT "QUORATE_WALKS=30;GTEST_FILTER=-*NoBranch*")
add_test(NAME walks.plain COMMAND walks_test --gtest_filter=WalkTest.NoWalk*)
set_tests_properties(walks.plain PROPERTIES LABELS "sim;extended" TIMEOUT 600 ENVIRONMENT QUORATE_WALKS=2000
  FAIL_REGULAR_EXPRESSION "${QUORATE_NO_TEST_RAN}")

# More than 10^7 distinct states, by hand: tests/run.sh --slow model
add_test(NAME model.ten_million_states COMMAND model_test)
set_tests_properties(model.ten_million_states PROPERTIES LABELS slow TIMEOUT 3600
  ENVIRONMENT QUORATE_MODEL_STATES=1600000)
add_test(NAME model.million_walks COMMAND walks_test --gtest_filter=WalkTest.NoWalk*)
set_tests_properties(model.million_walks PROPERTIES LABELS slow TIMEOUT 3600 ENVIRONMENT QUORATE_WALKS=1000000)
