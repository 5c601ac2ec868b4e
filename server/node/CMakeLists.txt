quorate_library(node
  SOURCES
    apply_queue.cc departure.cc driver.cc driver_apply.cc first_election.cc inbox.cc log_retention.cc log_writer.cc
    lost_proposals.cc marks.cc batch_policy.cc proposer.cc read_gate.cc snapshots.cc published_status.cc
  USES base io raft apply wire wal fitness)
