# The charts and the examples, by the real helm and kubectl, without a cluster.
foreach(name chart kustomize monitoring olm upgrade)
  add_test(NAME helm.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(helm.${name} PROPERTIES LABELS unit TIMEOUT 60 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
endforeach()

add_test(NAME helm.permissions COMMAND ${PROJECT_SOURCE_DIR}/tests/support/with-pyyaml
  ${CMAKE_CURRENT_SOURCE_DIR}/permissions.py)
set_tests_properties(helm.permissions PROPERTIES LABELS unit TIMEOUT 60)

# Without conda-forge, this one first compiles Helm 3.
add_test(NAME helm.cluster_chart COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/cluster_chart.sh)
set_tests_properties(helm.cluster_chart PROPERTIES LABELS slow TIMEOUT 1200 COST 45)

add_test(NAME helm.released_values COMMAND ${PROJECT_SOURCE_DIR}/tests/support/with-pyyaml
  ${CMAKE_CURRENT_SOURCE_DIR}/released_values.py)
set_tests_properties(helm.released_values PROPERTIES LABELS slow TIMEOUT 600 COST 20 SKIP_RETURN_CODE 77)

add_test(NAME helm.olm_upgrade COMMAND ${PROJECT_SOURCE_DIR}/tests/support/with-pyyaml
  ${CMAKE_CURRENT_SOURCE_DIR}/olm_upgrade.py)
set_tests_properties(helm.olm_upgrade PROPERTIES LABELS "unit;extended" TIMEOUT 120)

add_test(NAME plugin COMMAND go -C ${PROJECT_SOURCE_DIR}/plugin test -vet=off -buildvcs=false -trimpath -gcflags=all=-dwarf=false ./...)
set_tests_properties(plugin PROPERTIES LABELS "unit;extended" TIMEOUT 600 COST 40 ENVIRONMENT "CGO_ENABLED=0;GOTOOLCHAIN=local")
