quorate_test(apply
  SOURCES applier_test.cc auth_requests_test.cc dispatch_test.cc check_test.cc cluster_requests_test.cc reclamation_test.cc request_test.cc state_hash_test.cc txn_test.cc
    large_deletion_test.cc response_task_test.cc sliced_txn_test.cc write_response_test.cc
  USES apply storage sim LABELS unit)
