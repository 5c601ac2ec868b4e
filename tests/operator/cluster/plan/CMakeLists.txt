# The explored cluster, for the tests of the planner and of the status.
quorate_test_library(explored SOURCES events.cc symbol_table.cc model.cc model_faults.cc model_gate.cc model_observe.cc model_servers.cc
  model_steps.cc model_closing.cc model_recreation.cc passes.cc search.cc search_memory.cc world.cc
  USES operator_plan)

quorate_test(operator_plan SOURCES self_healing_test.cc desired_test.cc encryption_test.cc explore_test.cc scene.cc
  scene_cluster.cc situations_test.cc transcript_test.cc
  USES explored operator_plan operator_status LINKS vendor::mimalloc LABELS unit)

quorate_test(operator_states APART SOURCES states_test.cc USES explored operator_plan LINKS vendor::mimalloc LABELS sim TIMEOUT 360 COST 15)
# More than 2x10^7 states.
add_test(NAME operator_states.twenty_million_states COMMAND operator_states_test)
set_tests_properties(operator_states.twenty_million_states PROPERTIES LABELS slow TIMEOUT 7200
  ENVIRONMENT QUORATE_STATES=20000000)
