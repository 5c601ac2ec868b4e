#include "server/duties/periodic_tasks.h"

namespace quorate::server::duties {

PeriodicTasks::PeriodicTasks(const Parts& parts, const AutoCompactionOptions& compaction)
    : cluster_version_(*parts.loop, *parts.peers, *parts.context, parts.downgrade_interval),
      auto_compaction_(*parts.loop, *parts.clock, *parts.context, compaction),
      leader_watch_(*parts.leader_watch),
      leader_interval_(parts.election_timeout),
      leader_timer_(*parts.loop),
      context_(*parts.context),
      quota_timer_(*parts.loop) {}

void PeriodicTasks::Start() {
  cluster_version_.Start();
  auto_compaction_.Start();
  PollLeader();
  TickQuotas();
}

void PeriodicTasks::Stop() {
  cluster_version_.Stop();
  auto_compaction_.Stop();
  leader_timer_.Cancel();
  quota_timer_.Cancel();
}

void PeriodicTasks::PollLeader() {
  leader_watch_.Poll();
  leader_timer_.Set(leader_interval_, [this] { PollLeader(); });
}

void PeriodicTasks::TickQuotas() {
  context_.OnLoop([](const api::State& state) { state.quotas.Tick(state); });
  quota_timer_.Set(std::chrono::seconds(1), [this] { TickQuotas(); });
}

}  // namespace quorate::server::duties
