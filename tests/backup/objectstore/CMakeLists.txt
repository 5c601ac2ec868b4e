quorate_test(backup_objectstore SOURCES aws_endpoint_test.cc aws_identity_test.cc aws_settings_test.cc aws_signature_test.cc azure_test.cc check_store_test.cc directory_store_test.cc google_test.cc
    http_get_test.cc open_store_test.cc s3_text_test.cc s3_versions_test.cc slow_store_test.cc store_http_test.cc xml_element_test.cc
  USES backup_objectstore net test_peers http LABELS unit COST 30)
quorate_test(backup_objectstore_contract SOURCES contract_test.cc USES backup_objectstore test_peers LABELS contract default)

# Only this slow test installs the emulators of Azure and Google Cloud Storage.
set(emulated "*/Azure:*/Google")
set_tests_properties(backup_objectstore_contract PROPERTIES ENVIRONMENT "GTEST_FILTER=-${emulated}")
add_test(NAME backup_objectstore_contract.emulators COMMAND backup_objectstore_contract_test --gtest_filter=${emulated})
set_tests_properties(backup_objectstore_contract.emulators PROPERTIES LABELS slow TIMEOUT 600
  FAIL_REGULAR_EXPRESSION "${QUORATE_NO_TEST_RAN}")
