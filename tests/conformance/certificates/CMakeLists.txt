# Random certificate chains are accepted and refused as by real etcd and etcdctl.
add_test(NAME conformance.certificates
  COMMAND ${QUORATE_WITH_PRIVILEGES}
    python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/compare.py --bin ${PROJECT_BINARY_DIR}/bin --chains 15)
set_tests_properties(conformance.certificates PROPERTIES LABELS conformance TIMEOUT 600 COST 60)
