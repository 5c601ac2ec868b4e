# Real members as processes.
quorate_test_library(test_members SOURCES members.cc USES test_peers etcdclient base net proto http)

quorate_test(app SOURCES auto_compaction_test.cc background_test.cc client_snapshots_test.cc disk_reserve_test.cc etcd_guard_test.cc fair_thread_pool_test.cc force_new_cluster_test.cc formation_test.cc leader_client_test.cc
    liveness_test.cc machine_test.cc name_lookup_test.cc peer_port_test.cc ports_test.cc prefetcher_test.cc received_files_test.cc replay_test.cc revocation_test.cc snapshot_files_test.cc
    member_budget_test.cc reader_threads_test.cc thread_counts_test.cc
  USES api app apply base io mvcc net raft rpc sim snapshot storage test_peers wal watch LABELS unit)
quorate_test(server_process APART SOURCES auth_process_test.cc cluster_process_test.cc command_line_test.cc divergence_process_test.cc downgrade_process_test.cc guards_process_test.cc joining_process_test.cc
    limits_process_test.cc mixed_cluster_test.cc mixed_users_test.cc start_process_test.cc storage_process_test.cc time_travel_process_test.cc
  USES test_members test_peers etcdclient base net storage http LABELS conformance TIMEOUT 120)
add_dependencies(server_process_test quorate-server)
quorate_test(orderly_stop APART SOURCES orderly_stop_test.cc
  USES test_members test_peers etcdclient base net storage LABELS conformance TIMEOUT 60)
add_dependencies(orderly_stop_test quorate-server)
quorate_test(closing_process APART SOURCES closing_process_test.cc
  USES test_members test_peers etcdclient base backup_contract LABELS conformance TIMEOUT 120)
add_dependencies(closing_process_test quorate-server quoratectl)
quorate_test(tls_process APART SOURCES dual_listener_test.cc tls_process_test.cc
  USES test_members test_peers etcdclient base net storage http LABELS conformance TIMEOUT 120)
add_dependencies(tls_process_test quorate-server quoratectl)
quorate_test(full_store APART SOURCES full_store_process_test.cc
  USES test_members test_peers etcdclient base net storage http LABELS conformance TIMEOUT 180 COST 20)
add_dependencies(full_store_test quorate-server)
quorate_test(bad_input_process SOURCES bad_input_process_test.cc
  USES test_members test_peers etcdclient base net peer raft storage wire LABELS conformance TIMEOUT 120)
add_dependencies(bad_input_process_test quorate-server)
# Features that users reach through command lines, HTTP and other people's client libraries.
foreach(name audit data_directory diagnostics directory_snapshot draining drop_in host_names probes)
  add_test(NAME server_scripts.${name} COMMAND ${QUORATE_WITH_PRIVILEGES}
    python3 -B ${CMAKE_CURRENT_SOURCE_DIR}/scripts/${name}_test.py)
  set_tests_properties(server_scripts.${name} PROPERTIES LABELS conformance TIMEOUT 600 COST 50
    ENVIRONMENT "QUORATE_BIN=${PROJECT_BINARY_DIR}/bin")
endforeach()
set_tests_properties(server_scripts.data_directory PROPERTIES LABELS slow)
