# The model checker: the real raft::Core as transition function.
quorate_test_library(raft_model SOURCES branches.cc events.cc member.cc promises.cc scenarios.cc space.cc transcript.cc walk.cc
  USES raft wire base)
quorate_test(model APART SOURCES model_test.cc USES raft_model LABELS sim default TIMEOUT 120)
quorate_test(walks APART SOURCES walk_test.cc USES raft_model LABELS sim extended TIMEOUT 900)

# More than 10^7 distinct states, by hand: tests/run.sh --slow model
add_test(NAME model.ten_million_states COMMAND model_test)
set_tests_properties(model.ten_million_states PROPERTIES LABELS slow TIMEOUT 3600
  ENVIRONMENT QUORATE_MODEL_STATES=1600000)
add_test(NAME model.million_walks COMMAND walks_test --gtest_filter=WalkTest.NoWalk*)
set_tests_properties(model.million_walks PROPERTIES LABELS slow TIMEOUT 3600 ENVIRONMENT QUORATE_WALKS=1000000)
