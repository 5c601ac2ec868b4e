quorate_room(apply
  HEADERS alarms.h answer.h applier.h auth_requests.h carry_out.h check.h cluster_requests.h compaction_hashes.h
    kv_requests.h lease_requests.h outcome.h quota.h reads.h reclamation.h request.h response_budget.h state.h
    state_hash.h txn.h v2_requests.h write_size.h
  SOURCES alarms.cc answer.cc applier.cc auth_requests.cc carry_out.cc check.cc cluster_requests.cc compaction_hashes.cc
    kv_requests.cc lease_requests.cc quota.cc reads.cc reclamation.cc request.cc state.cc state_hash.cc txn.cc
    v2_requests.cc write_size.cc
  USES base raft mvcc lease auth membership storage proto)
