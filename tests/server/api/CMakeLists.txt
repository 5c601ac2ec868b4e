quorate_test(api
  SOURCES access_test.cc client_snapshot_stream_test.cc cluster_service_test.cc election_service_test.cc gate_test.cc
    health_service_test.cc lease_service_test.cc lock_service_test.cc maintenance_service_test.cc proposals_test.cc range_stream_test.cc read_only_test.cc usage_test.cc watch_service_test.cc
    client_memory_test.cc draining_test.cc quota_test.cc read_queue_test.cc slow_clients_test.cc watch_fan_out_test.cc write_size_test.cc
  USES api_admin api_coordination api_kv apply auth lease membership mvcc net node proto queue rpc sim storage watch LABELS unit)
