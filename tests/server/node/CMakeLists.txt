quorate_test(node
  SOURCES apply_queue_test.cc chaos_test.cc departure_test.cc driver_change_test.cc driver_log_test.cc driver_lost_test.cc
    driver_stalled_test.cc driver_stop_test.cc driver_test.cc first_election_test.cc log_retention_test.cc log_writer_test.cc lost_proposals_test.cc marks_test.cc members.cc
    arbitrary_messages_test.cc batch_policy_test.cc parts_test.cc runner.cc snapshots_test.cc published_status_test.cc threads_test.cc writes_test.cc
  USES node sim
  LABELS unit sim)
