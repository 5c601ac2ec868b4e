# What is built runs outside the checkout: installed, as Debian packages, and by kustomize from a git URL.
add_test(NAME install.outside_the_checkout COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/install.sh ${PROJECT_BINARY_DIR})
set_tests_properties(install.outside_the_checkout PROPERTIES LABELS conformance TIMEOUT 600 COST 150)

# The scripts of deploy/, on a fake host and a fake Kubernetes.
foreach(name host quickstart tools tour_checks)
  add_test(NAME install.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(install.${name} PROPERTIES LABELS unit TIMEOUT 60)
endforeach()

if(CMAKE_BUILD_TYPE STREQUAL Release AND NOT QUORATE_SANITIZE)
  add_test(NAME install.hardening COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/hardening.py $<TARGET_FILE:quorate-server>
    $<TARGET_FILE:quoratectl> $<TARGET_FILE:quorate-operator>)
  set_tests_properties(install.hardening PROPERTIES LABELS "unit;extended" TIMEOUT 300 COST 30)
endif()
