# One scenario for each kind of load and fault. The slow tier (tests/tiers) runs all of them.
add_test(NAME partial_failures.short COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run --duration 3s --timeout 4m
  stuck-watchers mixed leases-follower-10ms renewal-burst-follower cancelled-keep-alives restart tenant-history
  disk-stall-follower disk-reads-hang disk-full-follower link-deaf-leader link-cut)
set_tests_properties(partial_failures.short PROPERTIES LABELS chaos TIMEOUT 1800 COST 100 SKIP_RETURN_CODE 77
  ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
