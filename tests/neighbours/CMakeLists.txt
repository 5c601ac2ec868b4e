# Tests with the real programs and libraries that Quorate works with, without a Kubernetes. Those with one are in e2e.
foreach(name alerts olm)
  add_test(NAME neighbours.${name} COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/${name}.sh)
  set_tests_properties(neighbours.${name} PROPERTIES LABELS "contract;extended" TIMEOUT 1200 COST 10)
endforeach()

# With the flags of build.sh, so that both use the same compiled packages.
set(vet "vet -buildvcs=false -trimpath -gcflags=all=-dwarf=false ./...")
add_test(NAME neighbours.vet COMMAND sh -c "go ${vet} && go -C argo ${vet}" WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(neighbours.vet PROPERTIES LABELS "contract;extended" TIMEOUT 1800 COST 300
                     ENVIRONMENT "CGO_ENABLED=0;GOTOOLCHAIN=local;GOGC=400")
