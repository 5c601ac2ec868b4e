#include "operator/cluster/plan/rules/defragment.h"

#include <algorithm>
#include <chrono>

namespace quorate::op::plan {
namespace {

constexpr auto kCompactsFor = std::chrono::seconds(20);  // an earlier defragmentation gains little

bool RunsEtcdItself(const MemberView& member) {
  return member.voter() && member.pod() && member.pod()->server == api::ServerKind::kEtcd;
}

// At least a twentieth of the quota; less would not let many more writes in.
bool HasMuchToGiveBack(const MemberView& member) {
  const ServerFacts* server = member.server();
  return server && server->quota_bytes > 0 && server->free_bytes > server->quota_bytes / 20;
}

}  // namespace

Verdict DefragmentNextMember(const View& view, const PlanMaker& plans, const std::string& why,
                             Time compacted) {
  if (std::ranges::none_of(view.members(), RunsEtcdItself)) return std::nullopt;
  if (view.now() - compacted < kCompactsFor) {
    return plans.WaitBriefly(view, "", why, "the history to be gone");
  }
  const MemberView* next = nullptr;
  int left = 0;
  for (const MemberView& member : view.members()) {
    if (!RunsEtcdItself(member) || !HasMuchToGiveBack(member)) continue;
    ++left;
    if (next == nullptr || next->leader) next = &member;
  }
  if (next == nullptr) return std::nullopt;
  const std::string reason = why + "; to be defragmented: " + Count(left, "store");
  if (view.healthy_voters() < view.voters()) {
    return plans.WaitBriefly(view, next->name, reason, "every member to answer");
  }
  return WaitIfRefused(view, plans.Act(Defragment{next->name}, next->name, reason,
                                       {"DisarmSpaceAlarm once all stores are smaller"}));
}

}  // namespace quorate::op::plan
