// UndoRecovery: keeps the members from before and after a quorum recovery apart, and switches from
// one set to the other when the user asks for it (operator/model/history.h,
// operator/cluster/plan/undo.h). This rule runs after the identity rules.
//
// The order of steps prevents both sets from running at once. First all pods are stopped; up to
// this point, the members restart if the user withdraws the approval. Then a single write swaps the
// former members and the current ones. The EtcdMembers of the latter are deleted, and their volumes
// are retained. The former volumes are adopted, and RecordLostSlot (FinishInFlight) and RecreatePod
// restart their members. Once these have a quorum, the members that cannot restart are removed from
// the member list. No data is deleted, and the user can switch back in the same way.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/rules/lost_slot.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/undo.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kUndoRule = "undo a recovery";
constexpr PlanMaker kUndo{kUndoRule, api::Operation::kRecover};
constexpr const char* kUndoReason = "the cluster is reverting to its old members";

// Waits while no other rule may start or remove a member.
Plan WaitForTermination(const View& view, const PodFacts& pod, const std::string& reason) {
  return kUndo.Wait<WaitingExclusively>(pod.name, reason, PodDeletionWait(view, pod));
}

bool IsAmong(const std::vector<model::FormerVolume>& volumes, const VolumeFacts* volume) {
  return volume != nullptr &&
         std::ranges::find(volumes, volume->uid, &model::FormerVolume::uid) != volumes.end();
}

// ---- the members that are left behind

Verdict RemoveLeftBehind(const View& view, const MemberView& member) {
  const std::string why = member.name + " is an old member that the cluster no longer uses";
  if (const PodFacts* pod = member.pod()) {
    if (pod->terminating) return WaitForTermination(view, *pod, why);
    return kUndo.Act(DeletePod{pod->name, pod->uid}, member.name, why);
  }
  if (!member.leaving) {
    const MemberId id = member.listed == nullptr ? MemberId{} : member.listed->id;
    return kUndo.Act(MarkLeaving{member.name, api::SlotReason::kRemovedByHand, why, id},
                     member.name, why, {"DeleteSlot " + member.name});
  }
  if (view.list_known()) return std::nullopt;  // FinishInFlight removes it
  return kUndo.Act(DeleteSlot{member.name}, member.name, why + "; its volume is retained");
}

// Whether the EtcdMember belongs to the set that was just swapped out, and has no volume that would
// show this.
bool IsLeftOver(const View& view, const MemberView& member) {
  const model::FormerMembers& former = view.desired().history.old_members;
  if (former.returning.empty() || view.list_known() || member.volume() != nullptr) return false;
  return std::ranges::find(former.returning, member.name, &model::FormerVolume::member) ==
         former.returning.end();
}

// During a recovery, Recover and FinishInFlight stop the members that are left behind.
Verdict KeepApart(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  for (const MemberView& member : view.members()) {
    if (!IsAmong(former.volumes, member.volume()) && !IsLeftOver(view, member)) continue;
    if (!former.undone && IsLeftBehind(member)) continue;
    if (Verdict end = RemoveLeftBehind(view, member)) return end;
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (std::ranges::find(former.volumes, pod.name, &model::FormerVolume::member) ==
        former.volumes.end()) {
      continue;
    }
    const std::string why = pod.name + " is an old member that the cluster no longer uses";
    if (pod.terminating) return WaitForTermination(view, pod, why);
    return kUndo.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (volume.retained || volume.terminating || !IsAmong(former.volumes, &volume)) continue;
    return kUndo.Act(RetainVolume{volume.name, volume.uid}, volume.member,
                     "the cluster continues without " + volume.member + "; its volume is retained");
  }
  return std::nullopt;
}

// ---- the members that serve again

// Creates a slot for a listed member that has none, because its volume is lost or belonged to the
// set that was swapped out.
Verdict RecordListed(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) continue;
    for (const auto* volumes : {&former.returning, &former.volumes}) {
      for (const model::FormerVolume& volume : *volumes) {
        const auto& urls = member.listed->peer_urls;
        if (!api::HasPeerUrl(urls, view.desired().cluster, volume.member)) continue;
        return kUndo.Act(
            CreateSlot{volume.member, api::JoinMode::kLearner, api::SlotReason::kScaleUp, ""},
            volume.member, volume.member + " is an old member that cannot be restarted",
            {"MemberRemove " + volume.member});
      }
    }
  }
  return std::nullopt;
}

Verdict RestartFormerMembers(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  if (former.returning.empty()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (!member.leaving || view.list_known() || !IsAmong(former.returning, member.volume()))
      continue;
    return kUndo.Act(DeleteSlot{member.name}, member.name,
                     member.name + " rejoins, with a new EtcdMember",
                     {"CreateSlot " + member.name});
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (!volume.retained || volume.terminating || !IsAmong(former.returning, &volume)) continue;
    return kUndo.Act(AdoptVolume{volume.name, volume.uid}, volume.member, kUndoReason,
                     {"CreateSlot " + volume.member, "CreatePod " + volume.member});
  }
  if (!view.HasQuorum()) return std::nullopt;  // the other rules start them
  if (Verdict listed = RecordListed(view)) return listed;
  const bool some_leave = std::ranges::any_of(view.members(), [&](const MemberView& member) {
    return IsAmong(former.volumes, member.volume());
  });
  if (some_leave) return std::nullopt;
  model::FormerMembers settled = former;
  settled.returning.clear();
  return kUndo.Act(RecordFormerMembers{settled}, "", "the old members are serving again");
}

// ---- the swap

Verdict StopAllPods(const View& view) {
  if (view.list_known()) {
    if (Verdict lost = RecordLostSlot(view, kUndoRule)) return lost;
  }
  const std::string why = std::string(kUndoReason) + "; the current members are stopped first";
  const PodFacts* terminating = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr) continue;
    if (pod->terminating) {
      terminating = pod;
      continue;
    }
    // The cluster must not be stopped if Kubernetes would reject its next pods.
    return WaitIfRefused(view, kUndo.Act(DeletePod{pod->name, pod->uid, PodOf(view, member)},
                                         member.name, why, {"RecordFormerMembers"}));
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (!pod.terminating) return kUndo.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
    terminating = &pod;
  }
  return terminating == nullptr ? Verdict() : WaitForTermination(view, *terminating, why);
}

// Returns the record after the swap. Every volume of the current members is left behind, including
// that of a member that had not joined yet. If the recovery has not finished, the survivor may
// never have run alone. It then cannot serve without the others, so it is not possible to switch
// back to it.
model::FormerMembers SwapMemberSets(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  model::FormerMembers next;
  next.since = view.now();
  next.undone = true;
  next.returning = former.volumes;
  // If an earlier swap has not finished, the record still has its voters: all except the one that
  // had run alone.
  next.volumes = former.returning;
  next.voters = former.returning.empty() ? 0 : static_cast<std::int32_t>(next.volumes.size()) + 1;
  const bool recovered = std::ranges::none_of(view.members(), IsLeftBehind);
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (volume == nullptr || IsAmong(former.volumes, volume) || IsAmong(next.volumes, volume)) {
      continue;
    }
    const bool votes = view.IsVoter(member);
    if (votes) ++next.voters;
    next.volumes.push_back({volume->uid, member.name, votes && recovered});
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    const bool other = volume.retained || IsAmong(former.volumes, &volume);
    if (!other && !IsAmong(next.volumes, &volume)) {
      next.volumes.push_back({volume.uid, volume.member, false});
    }
  }
  return next;
}

Verdict RevertToFormerMembers(const View& view) {
  const std::optional<api::Choice> choice = UndoRecoveryChoice(view);
  if (const auto annotation = UnboundApproval(view, api::ChoiceAction::kUndoRecovery)) {
    if (choice) return kUndo.Act(BindApproval{*annotation, choice->id}, "", kUndoReason);
    const std::string obstacle = UndoBlocker(view);
    if (obstacle.empty()) return std::nullopt;  // the previous undo finishes first
    constexpr PlanMaker kIdle{kUndoRule, api::Operation::kNone};
    return kIdle.Wait("", "an undo of the quorum recovery was requested",
                      obstacle + "; to cancel it: kubectl -n " + view.desired().ns() +
                          " annotate etcdcluster " + view.desired().name() + " " + *annotation +
                          "-");
  }
  if (!choice || !IsApproved(view, choice->id)) return std::nullopt;
  if (ParseClusterId(view.observed().annotated_cluster_id) != view.cluster_id()) {
    return std::nullopt;  // Surroundings records the cluster ID first
  }
  if (Verdict ended = StopAllPods(view)) return ended;
  return kUndo.Act(RecordFormerMembers{SwapMemberSets(view), /*takes_over=*/true}, "",
                   std::string(kUndoReason) + "; all members are stopped",
                   {"AdoptVolume", "CreateSlot", "CreatePod"});
}

}  // namespace

Verdict UndoRecovery(const View& view) {
  const model::FormerMembers& former = view.desired().history.old_members;
  if (!view.formed() || view.desired().history.order || former.voters == 0) return std::nullopt;
  if (Verdict apart = KeepApart(view)) return apart;
  Verdict change = RevertToFormerMembers(view);
  if (change && change->IsFinal()) return change;
  Verdict back = RestartFormerMembers(view);
  return back ? std::move(back) : std::move(change);
}

}  // namespace quorate::op::plan
