# tests/ mirrors the source directories.
include(QuorateTests)  # quorate_test() and quorate_test_library()

# Only this file differs between checkouts; the others share ccache's results.
add_library(quorate_test_root STATIC support/root.cc)
target_compile_definitions(quorate_test_root PRIVATE QUORATE_ROOT="${PROJECT_SOURCE_DIR}" QUORATE_BIN="${PROJECT_BINARY_DIR}/bin")
target_link_libraries(quorate_test_root PRIVATE quorate::options)
quorate_test_library(test_support SOURCES support/name_server.cc support/network.cc support/wait.cc LINKS quorate_test_root GTest::gtest)

foreach(folder
    peers
    foundation/base foundation/io foundation/proto foundation/net foundation/etcdclient
    check sim sim/cluster contracts tidy
    model server/raft server/wire server/bolt server/storage server/wal server/snapshot server/mvcc server/lease
    server/auth server/membership server/watch server/queue server/apply server/peer server/node server/guard server/fitness server/budget server/rpc server/load server/audit server/api server/gateway server/etcd2 server/discovery server/config server/app mutants
    operator/api operator/kube operator/runtime operator/cluster/plan operator/cluster/status operator/backup_plan operator/pki operator/access operator/cluster/observe
    operator/cluster/act operator/controllers operator/app operator/whole operator/disasters operator/newest_copy
    backup/objectstore backup/offline ctl/output backup/engine ctl/commands
    install docs bench conformance clients chaos storage_faults partial_failures e2e fuzz helm neighbours release samples tiers)
  add_subdirectory(${folder} EXCLUDE_FROM_ALL)
endforeach()

quorate_collect(targets "${CMAKE_CURRENT_SOURCE_DIR}" BUILDSYSTEM_TARGETS)
add_dependencies(all_tests ${targets})

# Plain ctest runs the quick tests, and "ctest -C all" sees every test.
get_target_property(quick_tests quick_tests MANUALLY_ADDED_DEPENDENCIES)
list(TRANSFORM quick_tests REPLACE "_test$" "")
configure_file(tiers/quick.cmake.in quick.cmake @ONLY)
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_BINARY_DIR}/quick.cmake")
