quorate_library(guard
  SOURCES cluster_rollback.cc corruption_check.cc divergence_response.cc guard.cc hash_comparison.cc hello.cc majority_vote.cc ownership.cc peer_json.cc incarnation_log.cc state_check.cc
  USES base proto io mvcc raft membership apply wire node
  LINKS vendor::json)
