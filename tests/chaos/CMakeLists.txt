# Real members in network namespaces, real faults, and a judgement by tests/check of what clients saw.
#   tests/chaos/run --help                long runs, by hand
#   ctest --preset release -R chaos.short     one round of at least 13 faults; the seed chooses three members or five
quorate_program(quorate-chaos
  SOURCES clients.cc cluster.cc faults.cc main.cc network.cc round.cc
  USES test_check test_peers test_support etcdclient base)
add_dependencies(quorate-chaos quorate-server quoratectl quorate-delays)

# What --delays preloads into the members; beside the programs, where quorate-chaos looks for it.
add_library(quorate-delays MODULE delays.cc)
target_link_libraries(quorate-delays PRIVATE quorate::options ${CMAKE_DL_LIBS})
set_target_properties(quorate-delays PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)

# Starts early, since it waits more than it computes.
add_test(NAME chaos.short COMMAND ${QUORATE_WITH_PRIVILEGES}
  ${CMAKE_CURRENT_SOURCE_DIR}/run --minutes 1 --round-seconds 60 --members 0
  --faults 13)
set_tests_properties(chaos.short PROPERTIES LABELS chaos TIMEOUT 600 COST 100 RESOURCE_LOCK chaos
  ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
