# Real clients of etcd, from their registries, work with a secured cluster. Go, Node.js and Python are quick; Java and Rust compile
# for minutes, so they are in the slow tier.
foreach(language go node python java rust)
  add_test(NAME clients.${language} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run ${language})
  set_tests_properties(clients.${language} PROPERTIES LABELS conformance TIMEOUT 300 COST 50
    ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
endforeach()
set_tests_properties(clients.java clients.rust PROPERTIES LABELS slow TIMEOUT 3600)
