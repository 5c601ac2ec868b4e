quorate_test(raft
  SOURCES
    cluster.cc core_bad_input_test.cc core_fixture.cc core_election_test.cc core_follower_test.cc
    core_leader_test.cc log_test.cc parts_test.cc property_test.cc random_cluster_test.cc
    transcript_test.cc waiting_changes_test.cc write_gate_test.cc
  USES raft
  LABELS unit)
