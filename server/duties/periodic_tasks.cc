#include "server/duties/periodic_tasks.h"

#include "server/api/admission/quota_enforcer.h"
#include "server/process/resource_limits.h"

namespace quorate::server::duties {

PeriodicTasks::PeriodicTasks(const Parts& parts, const AutoCompactionOptions& compaction)
    : cluster_version_(*parts.loop, *parts.peers, *parts.context, parts.downgrade_interval),
      auto_compaction_(*parts.loop, *parts.clock, *parts.context, compaction),
      leader_watch_(*parts.leader_watch),
      leader_interval_(parts.election_timeout),
      leader_timer_(*parts.loop),
      context_(*parts.context),
      second_timer_(*parts.loop) {}

void PeriodicTasks::Start() {
  cluster_version_.Start();
  auto_compaction_.Start();
  PollLeader();
  Tick();
}

void PeriodicTasks::Stop() {
  cluster_version_.Stop();
  auto_compaction_.Stop();
  leader_timer_.Cancel();
  second_timer_.Cancel();
}

void PeriodicTasks::PollLeader() {
  leader_watch_.Poll();
  leader_timer_.Set(leader_interval_, [this] { PollLeader(); });
}

void PeriodicTasks::Tick() {
  context_.OnLoop([](const api::State& state) { state.quotas->Tick(state); });
  // Kubernetes resizes pods in place. A limit that cannot be read now stays in force.
  if (const auto limit = process::ReadMemoryLimit()) context_.memory.SetLimit(limit);
  for (const auto& [name, pool] : context_.memory.pools()) pool->DropCancelled();
  second_timer_.Set(std::chrono::seconds(1), [this] { Tick(); });
}

}  // namespace quorate::server::duties
