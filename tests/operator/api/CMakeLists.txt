quorate_test(operator_api SOURCES extra_args_test.cc fitted_name_test.cc fleet_defaults_test.cc former_members_test.cc given_up_test.cc
  json_test.cc later_defaults_test.cc pod_piece_test.cc schema_test.cc
  server_validate_test.cc timeline_test.cc validate_test.cc values_test.cc
  USES config operator_api LINKS vendor::json vendor::yaml LABELS unit)
quorate_test(operator_schema SOURCES real_schema_test.cc
  USES operator_kube io base test_peers LINKS vendor::json LABELS contract TIMEOUT 180)
