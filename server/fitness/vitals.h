// Vitals: what a member knows about itself without asking its disk or its Raft loop.
//
// Thread: values.
#pragma once

#include <chrono>

#include "foundation/base/ids.h"

namespace quorate::server::fitness {

using Duration = std::chrono::nanoseconds;

struct Vitals {
  Duration write_running{};  // a WAL write has made no progress for this long
  Duration read_running{};   // the age of the reader pool's oldest running job
  Duration since_turn{};     // since the Raft loop began the last turn that it finished
  Duration read_waiting{};   // the age of the oldest linearizable read
  MemberId leader;           // 0: none known
  LogIndex applied;
  LogIndex committed;         // of the entries that this member has
  LogIndex leader_committed;  // as the leader's heartbeats report it; 0 under an etcd leader
  bool disk_full = false;
};

}  // namespace quorate::server::fitness
