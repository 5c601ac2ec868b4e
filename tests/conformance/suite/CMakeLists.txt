# etcd's common test suite, run against Quorate's binaries: tests/conformance/suite/run --help
add_test(NAME conformance.etcd_suite COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR})
set_tests_properties(conformance.etcd_suite PROPERTIES LABELS slow TIMEOUT 3600 RUN_SERIAL TRUE)
