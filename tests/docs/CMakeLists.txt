# The documentation is checked against the code: one check is one ctest test. To run one by hand: tests/docs/check.sh NAME
foreach(check paths flags options tables words places points commands figures manifests width try secure)
  add_test(NAME docs.${check} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/check.sh ${check})
  set_tests_properties(docs.${check} PROPERTIES LABELS unit TIMEOUT 180 COST 10
    ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
endforeach()

# The generated pages are up to date.
add_test(NAME docs.reference COMMAND ${PROJECT_SOURCE_DIR}/docs/generate_reference.py --check)
set_tests_properties(docs.reference PROPERTIES LABELS unit TIMEOUT 60 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")

# The site builds without warnings. The first run installs MkDocs.
add_test(NAME docs.site COMMAND ${PROJECT_SOURCE_DIR}/docs/build.sh --site-dir ${PROJECT_BINARY_DIR}/site)
set_tests_properties(docs.site PROPERTIES LABELS "unit;extended" TIMEOUT 600 COST 70)

# The failure modes and SECURITY.md name tests that exist, and the quoted messages are those of the code.
foreach(check failures messages promises)
  add_test(NAME docs.${check} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/troubleshooting.py ${check})
  set_tests_properties(docs.${check} PROPERTIES LABELS unit TIMEOUT 60)
endforeach()

# The commands of the runbooks that need no Kubernetes. By hand: tests/docs/recovery.sh PAGE
add_test(NAME docs.recovery COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/recovery.sh)
set_tests_properties(docs.recovery PROPERTIES LABELS unit TIMEOUT 300 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
