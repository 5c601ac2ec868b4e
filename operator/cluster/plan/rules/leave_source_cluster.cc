// LeaveSourceCluster: the EtcdCluster is deleted during a migration. Its members are removed from
// the member list one at a time, and the source cluster's members are never touched.
#include <algorithm>

#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/rules/migration.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kLeaveSource{"finalize", api::Operation::kDelete};
constexpr const char* kLeaveSourceReason =
    "the cluster is being deleted; its members are first removed from the source cluster, which "
    "keeps running";

bool HasPod(const MemberView& member) {
  return member.slot == nullptr || (member.pod() != nullptr && !member.pod()->terminating);
}

// No member can be removed without the member list. The wait is limited, because a deletion must
// not hang forever and the source cluster may no longer exist.
Verdict AwaitList(const View& view) {
  const std::optional<bool>& remembered = view.observed().outside.remembered;
  const bool joined = std::ranges::any_of(
      view.members(), [](const MemberView& member) { return member.slot && member.joined; });
  const bool began = !std::ranges::all_of(view.members(), HasPod);  // the pods are being deleted
  if (!joined || !remembered.value_or(!began)) return std::nullopt;
  const auto end = AnswerDue(view, api::Operation::kDelete, "");
  if (!end) return std::nullopt;
  return kLeaveSource.WaitBriefly(view, "", kLeaveSourceReason,
                                  "its members to respond, until " + api::FormatTime(*end));
}

Verdict RemoveFromSource(const View& view, const MemberView& member) {
  if (!member.leaving) {
    return kLeaveSource.Act(MarkLeaving{member.name, api::SlotReason::kScaleDown,
                                        "the cluster is being deleted", member.listed->id},
                            member.name, kLeaveSourceReason, {"MemberRemove " + member.name});
  }
  if (member.leader) {
    for (const MemberView& next : view.members()) {
      if (next.slot || !next.voter() || !next.healthy) continue;
      return kLeaveSource.Act(MoveLeader{member.name, next.name, next.listed->id}, member.name,
                              kLeaveSourceReason, {"MemberRemove " + member.name});
    }
  }
  if (!view.MayRemove(member)) {
    return kLeaveSource.WaitBriefly(view, member.name, kLeaveSourceReason,
                                    "enough healthy members to remove it without losing quorum");
  }
  return kLeaveSource.Act(
      MemberRemove{member.name, member.listed->id, ListedUrl(view.desired(), member)}, member.name,
      kLeaveSourceReason, {"DeletePod " + member.name});
}

}  // namespace

Verdict LeaveSourceCluster(const View& view) {
  const auto& bootstrap = view.spec().bootstrap;
  if (!view.formed() || !bootstrap || !bootstrap->migrate_from) return std::nullopt;
  if (!view.list_known()) return AwaitList(view);
  const auto old_voters = std::ranges::count_if(
      view.members(), [](const MemberView& member) { return !member.slot && member.voter(); });
  if (old_voters == 0) return std::nullopt;
  const MemberView* next = nullptr;  // the leader last
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr || member.listed == nullptr) continue;
    if (next == nullptr || next->leader) next = &member;
  }
  if (next == nullptr) return std::nullopt;
  if (view.healthy_strangers() < View::Quorum(static_cast<int>(old_voters))) {
    const std::string& problem = view.observed().outside.problem;
    return kLeaveSource.WaitBriefly<WaitingForUser>(
        view, next->name,
        "the cluster is being deleted, but the source cluster has no quorum without its members",
        UnreachableSourceVoters(view) + " to respond" +
            (problem.empty() ? "" : " (" + problem + ")") +
            "; use etcdctl member remove for members that never will");
  }
  return RemoveFromSource(view, *next);
}

}  // namespace quorate::op::plan
