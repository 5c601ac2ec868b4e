quorate_library(raft
  SOURCES
    candidate.cc config.cc core.cc election.cc follower.cc leader.cc log.cc progress.cc quorum.cc
    read_index.cc replication.cc state_bytes.cc types.cc waiting_changes.cc write_gate.cc
  USES base)
