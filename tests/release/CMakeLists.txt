# The test that installs a whole release is e2e/cases/release.sh. The other scripts here are in the slow tier (tiers/).
add_test(NAME release.workflow COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/workflow.sh)
set_tests_properties(release.workflow PROPERTIES LABELS "contract;extended" TIMEOUT 600)
add_test(NAME release.libraries COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/libraries.sh)
set_tests_properties(release.libraries PROPERTIES LABELS unit TIMEOUT 60)
