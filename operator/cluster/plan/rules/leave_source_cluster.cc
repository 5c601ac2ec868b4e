// The EtcdCluster is deleted while its members still belong to an old cluster: they leave the
// member list one by one, and the old members are never touched.
#include <algorithm>

#include "operator/cluster/plan/addresses.h"
#include "operator/cluster/plan/rules/migration.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kMoveOut{"1 finalize", api::Operation::kDelete};
constexpr const char* kWhyMoveOut =
    "the cluster is deleted: its members leave the old cluster first, which goes on as before";

bool HasPod(const MemberView& member) {
  return member.slot == nullptr || (member.pod() != nullptr && !member.pod()->terminating);
}

// Without the member list nobody can be removed. A deletion must not hang for ever, and the old
// cluster may be gone as well.
Verdict AwaitList(const View& view) {
  const std::optional<bool>& remembered = view.observed().outside.remembered;
  const bool joined = std::ranges::any_of(
      view.members(), [](const MemberView& member) { return member.slot && member.joined; });
  const bool began = !std::ranges::all_of(view.members(), HasPod);  // the pods are being deleted
  if (!joined || !remembered.value_or(!began)) return std::nullopt;
  const auto end = AnswerDue(view, api::Operation::kDelete, "");
  if (!end) return std::nullopt;
  return kMoveOut.WaitBriefly(view, "", kWhyMoveOut,
                              "its members to answer, until " + api::FormatTime(*end));
}

Verdict TakeOut(const View& view, const MemberView& member) {
  if (!member.leaving) {
    return kMoveOut.Act(MarkLeaving{member.name, api::SlotReason::kScaleDown,
                                    "the cluster is deleted", member.listed->id},
                        member.name, kWhyMoveOut, {"MemberRemove " + member.name});
  }
  if (member.leader) {
    for (const MemberView& next : view.members()) {
      if (next.slot || !next.voter() || !next.healthy) continue;
      return kMoveOut.Act(MoveLeader{member.name, next.name, next.listed->id}, member.name,
                          kWhyMoveOut, {"MemberRemove " + member.name});
    }
  }
  if (!view.MayRemove(member)) {
    return kMoveOut.WaitBriefly(view, member.name, kWhyMoveOut,
                                "enough healthy members to remove it without losing quorum");
  }
  return kMoveOut.Act(
      MemberRemove{member.name, member.listed->id, ListedUrl(view.desired(), member)}, member.name,
      kWhyMoveOut, {"DeletePod " + member.name});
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
    Plan wait = kMoveOut.WaitBriefly(
        view, next->name, "the cluster is deleted, but the old cluster has no quorum without it",
        UnreachableSourceVoters(view) + " to answer" +
            (problem.empty() ? "" : " (" + problem + ")") +
            "; remove members that never will with etcdctl member remove");
    wait.hopeless = true;
    return wait;
  }
  return TakeOut(view, *next);
}

}  // namespace quorate::op::plan
