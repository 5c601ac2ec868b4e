# One scenario for each kind of load and fault. partial_failures.all runs all of them.
add_test(NAME partial_failures.short COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --duration 3s --timeout 4m
  stuck-watchers mixed leases-follower-10ms renewal-burst-follower cancelled-keep-alives restart tenant-history
  leases-stalled-leader
  disk-stall-follower disk-reads-hang disk-full-follower link-deaf-leader link-cut fan-out-streams slow-json-list paused-client)
set_tests_properties(partial_failures.short PROPERTIES LABELS slow TIMEOUT 1800 COST 190
  ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")

# A sample of the client matrix. A stall of 3 s makes a member drain, and is far from every timeout and TTL.
add_test(NAME partial_failures.matrix_sample COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --matrix --allow-elections
  --clients go,*ctl,python-*,node stall-3s)
set_tests_properties(partial_failures.matrix_sample PROPERTIES LABELS chaos TIMEOUT 1800
  COST 60 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")

# The planned restarts that differ most. No write may fail in them.
add_test(NAME partial_failures.matrix_restarts COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --matrix --allow-elections
  --clients go-writer restart leader-restart-tls)
set_tests_properties(partial_failures.matrix_restarts PROPERTIES LABELS slow TIMEOUT 1800
  COST 120 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")

add_test(NAME partial_failures.rolling_update COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/rolling/run)
set_tests_properties(partial_failures.rolling_update PROPERTIES LABELS "chaos;default" TIMEOUT 1800
  COST 60 ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")

add_test(NAME partial_failures.matrix_verdict COMMAND go -C ${CMAKE_CURRENT_SOURCE_DIR} test -count=1 -vet=off -trimpath
  -gcflags=all=-dwarf=false . ./rolling)
add_test(NAME partial_failures.cgroups COMMAND go -C ${CMAKE_CURRENT_SOURCE_DIR}/cluster test -v -count=1 -vet=off -trimpath
  -gcflags=all=-dwarf=false cgroup.go cgroup_test.go)
set_tests_properties(partial_failures.matrix_verdict partial_failures.cgroups PROPERTIES LABELS chaos TIMEOUT 600
  ENVIRONMENT "CGO_ENABLED=0;GOTOOLCHAIN=local")
