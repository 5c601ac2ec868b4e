#include "operator/cluster/plan/rules/defragment.h"

#include <algorithm>
#include <chrono>

namespace quorate::op::plan {
namespace {

constexpr auto kCompactionTime = std::chrono::seconds(20);  // defragmenting earlier gains little

bool RunsUpstreamEtcd(const MemberView& member) {
  return member.voter() && member.pod() && member.pod()->server == api::ServerKind::kEtcd;
}

// At least 5% of the quota. Less would not make space for many more writes.
bool IsWorthDefragmenting(const MemberView& member) {
  const ServerFacts* server = member.server();
  return server && server->quota_bytes > 0 && server->free_bytes > server->quota_bytes / 20;
}

}  // namespace

bool IsDefragmentationPending(const View& view, Time compacted) {
  const bool compacting = view.now() - compacted < kCompactionTime;
  return std::ranges::any_of(view.members(), [&](const MemberView& member) {
    return RunsUpstreamEtcd(member) && (compacting || IsWorthDefragmenting(member));
  });
}

Verdict DefragmentNextMember(const View& view, const PlanMaker& plans, const std::string& why,
                             Time compacted) {
  if (!IsDefragmentationPending(view, compacted)) return std::nullopt;
  if (view.now() - compacted < kCompactionTime) {
    return plans.WaitBriefly(view, "", why, "the compaction to finish");
  }
  const MemberView* next = nullptr;
  int left = 0;
  for (const MemberView& member : view.members()) {
    if (!RunsUpstreamEtcd(member) || !IsWorthDefragmenting(member)) continue;
    ++left;
    if (next == nullptr || next->leader) next = &member;
  }
  if (next == nullptr) return std::nullopt;
  const std::string reason = why + "; left to defragment: " + Count(left, "member");
  if (view.healthy_voters() < view.voters()) {
    return plans.WaitBriefly(view, next->name, reason, "all members to respond");
  }
  return WaitIfRefused(view, plans.Act(Defragment{next->name}, next->name, reason,
                                       {"DisarmSpaceAlarm once all databases have shrunk"}));
}

}  // namespace quorate::op::plan
