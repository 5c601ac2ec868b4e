// PeriodicTasks: the timers that a running member drives.
//
//   every member   ends the streams that require a leader when there is none
//   (api/admission/leader_watch.h),
//                  and follows the quotas (api/admission/quota_enforcer.h) and its memory limit
//   the leader     keeps the cluster version (cluster_version.h), and compacts the history if asked
//                  to (auto_compaction.h)
//
// Thread: the peer loop, which is the raft+apply loop.
#pragma once

#include <chrono>

#include "foundation/io/clock.h"
#include "foundation/net/event_loop.h"
#include "server/api/admission/leader_watch.h"
#include "server/api/context.h"
#include "server/duties/auto_compaction.h"
#include "server/duties/cluster_version.h"
#include "server/peerclient/peer_client.h"

namespace quorate::server::duties {

class PeriodicTasks {
 public:
  // All borrowed.
  struct Parts {
    net::EventLoop* loop;
    const io::Clock* clock;
    const api::State* context;
    api::LeaderWatch* leader_watch;
    peerclient::PeerClient* peers;
    std::chrono::nanoseconds election_timeout;
    std::chrono::nanoseconds downgrade_interval;  // as in ClusterVersion
  };
  PeriodicTasks(const Parts& parts, const AutoCompactionOptions& compaction);

  void Start();
  void Stop();

 private:
  void PollLeader();
  void Tick();

  ClusterVersion cluster_version_;
  AutoCompaction auto_compaction_;
  api::LeaderWatch& leader_watch_;
  const std::chrono::nanoseconds leader_interval_;
  net::Timer leader_timer_;
  const api::State& context_;
  net::Timer second_timer_;
};

}  // namespace quorate::server::duties
