# etcd's own test suites, run against Quorate's binaries: tests/conformance/suite/run --help
# tests/tiers declares the gate's runs, the judges.
add_test(NAME conformance.etcd_suite COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --suite common)
add_test(NAME conformance.etcd_e2e COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --suite e2e)
set_tests_properties(conformance.etcd_suite conformance.etcd_e2e PROPERTIES LABELS slow TIMEOUT 3600 RUN_SERIAL TRUE)
