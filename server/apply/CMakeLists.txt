quorate_library(apply
  SOURCES alarms.cc answer.cc applier.cc auth_requests.cc check.cc cluster_requests.cc dispatch.cc execution.cc
    kv_requests.cc large_deletion.cc
    lease_requests.cc quota.cc reads.cc reclamation.cc request.cc response_task.cc state.cc state_hash.cc revision_check.cc txn.cc
    txn_path.cc v2_requests.cc write_response.cc write_size.cc
  USES base proto storage auth mvcc lease raft membership)
