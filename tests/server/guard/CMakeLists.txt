quorate_test(guard SOURCES cluster_rollback_test.cc divergence_response_test.cc
  hash_comparison_test.cc hello_test.cc majority_vote_test.cc ownership_test.cc peer_json_test.cc incarnation_log_test.cc
  USES guard apply base io proto sim wire LABELS unit)
