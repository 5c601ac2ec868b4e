quorate_test(operator_api SOURCES extra_args_test.cc truncated_name_test.cc fleet_defaults_test.cc history_test.cc abandoned_backups_test.cc
  json_test.cc later_defaults_test.cc pod_overrides_test.cc schema_test.cc
  server_validate_test.cc timeline_test.cc validate_test.cc values_test.cc
  USES config operator_api operator_model LINKS vendor::json vendor::yaml LABELS unit)
quorate_test(operator_schema SOURCES real_schema_test.cc
  USES operator_kube io base test_peers LINKS vendor::json LABELS contract TIMEOUT 180)
add_test(NAME operator_api.crdgen COMMAND ${QUORATE_PYTHON} -B ${CMAKE_CURRENT_SOURCE_DIR}/crdgen_test.py)
set_tests_properties(operator_api.crdgen PROPERTIES LABELS unit TIMEOUT 120)
