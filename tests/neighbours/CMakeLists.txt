# Tests with the real programs and libraries that Quorate works with, without a Kubernetes. Those with one are in e2e.
foreach(name alerts olm)
  add_test(NAME neighbours.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(neighbours.${name} PROPERTIES LABELS "contract;extended" TIMEOUT 1200 COST 10)
endforeach()
set_tests_properties(neighbours.olm PROPERTIES LABELS slow)
