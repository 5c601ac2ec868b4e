# etcd's own test suites, run against Quorate's binaries: tests/conformance/suite/run --help
add_test(NAME conformance.etcd_suite COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --suite common)
add_test(NAME conformance.etcd_e2e COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --suite e2e)
set_tests_properties(conformance.etcd_suite conformance.etcd_e2e PROPERTIES LABELS slow TIMEOUT 3600 RUN_SERIAL TRUE)

add_test(NAME judges.robustness COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --suite robustness)
add_test(NAME judges.kubernetes COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/kubernetes --build ${PROJECT_BINARY_DIR})
add_test(NAME judges.etcd_3_7 COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --build ${PROJECT_BINARY_DIR} --newest)
set_tests_properties(judges.robustness judges.kubernetes judges.etcd_3_7 PROPERTIES LABELS slow TIMEOUT 5400 RUN_SERIAL TRUE)
