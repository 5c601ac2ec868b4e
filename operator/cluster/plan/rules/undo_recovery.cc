// Asked after the rules about identity: keeps the members of two states of one cluster apart, and
// changes from one state to the other if a person asks for it (operator/model/former_members.h,
// plan/undo.h).
//
// The order keeps both from running at once. First all pods end; up to here the members start again
// if the person takes the word back. Then one write makes the former members those that serve, and
// the present ones those that are left behind. The records of the latter go, and their volumes are
// kept. The former volumes are adopted, and RecordLostSlot (FinishInFlight) and RecreatePod bring
// their members back. Once these have a quorum, the members that cannot come back leave the list.
// No data is deleted, and the person can change back in the same way.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/undo.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kUndoRule = "undo a recovery";
constexpr PlanMaker kUndo{kUndoRule, api::Operation::kRecover};
constexpr const char* kGoesBack = "the cluster goes back to the members that it had left behind";

// Waits while no other rule may start or remove a member.
Plan WaitForEndOf(const PodFacts& pod, const std::string& reason) {
  Plan wait = kUndo.Wait(pod.name, reason, PodDeletionWait(pod));
  wait.exclusive = true;
  return wait;
}

bool IsAmong(const std::vector<model::FormerVolume>& volumes, const VolumeFacts* volume) {
  return volume != nullptr &&
         std::ranges::find(volumes, volume->uid, &model::FormerVolume::uid) != volumes.end();
}

// ---- the members that are left behind

Verdict EndLeftBehind(const View& view, const MemberView& member) {
  const std::string why = member.name + " belongs to a state that the cluster has left behind";
  if (const PodFacts* pod = member.pod()) {
    if (pod->terminating) return WaitForEndOf(*pod, why);
    return kUndo.Act(DeletePod{pod->name, pod->uid}, member.name, why);
  }
  if (!member.leaving) {
    const MemberId id = member.listed == nullptr ? MemberId{} : member.listed->id;
    return kUndo.Act(MarkLeaving{member.name, api::SlotReason::kRemovedByHand, why, id},
                     member.name, why, {"DeleteSlot " + member.name});
  }
  if (view.list_known()) return std::nullopt;  // FinishInFlight removes it
  return kUndo.Act(DeleteSlot{member.name}, member.name, why + "; its volume is kept");
}

// Whether the record of a member is one of the state that was left a moment ago, and has no volume
// that would say so.
bool IsLeftOver(const View& view, const MemberView& member) {
  const model::FormerMembers& former = view.desired().former;
  if (former.returning.empty() || view.list_known() || member.volume() != nullptr) return false;
  return std::ranges::find(former.returning, member.name, &model::FormerVolume::member) ==
         former.returning.end();
}

// During a recovery, Recover and FinishInFlight end those that are left behind.
Verdict KeepApart(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  for (const MemberView& member : view.members()) {
    if (!IsAmong(former.volumes, member.volume()) && !IsLeftOver(view, member)) continue;
    if (!former.undone && IsLeftBehind(member)) continue;
    if (Verdict end = EndLeftBehind(view, member)) return end;
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (std::ranges::find(former.volumes, pod.name, &model::FormerVolume::member) ==
        former.volumes.end()) {
      continue;
    }
    const std::string why = pod.name + " belongs to a state that the cluster has left behind";
    if (pod.terminating) return WaitForEndOf(pod, why);
    return kUndo.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (volume.retained || volume.terminating || !IsAmong(former.volumes, &volume)) continue;
    return kUndo.Act(RetainVolume{volume.name, volume.uid}, volume.member,
                     "the cluster goes on without " + volume.member + "; its volume is kept");
  }
  return std::nullopt;
}

// ---- the members that serve again

// A listed member of that time without a record: its volume is gone, or was the present one's.
Verdict RecordListed(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) continue;
    for (const auto* volumes : {&former.returning, &former.volumes}) {
      for (const model::FormerVolume& volume : *volumes) {
        const auto& urls = member.listed->peer_urls;
        if (!api::HasPeerUrl(urls, view.desired().cluster, volume.member)) continue;
        return kUndo.Act(
            CreateSlot{volume.member, api::JoinMode::kLearner, api::SlotReason::kScaleUp, ""},
            volume.member, volume.member + " was a member then, and cannot come back",
            {"MemberRemove " + volume.member});
      }
    }
  }
  return std::nullopt;
}

Verdict BringBack(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  if (former.returning.empty()) return std::nullopt;
  for (const MemberView& member : view.members()) {
    if (!member.leaving || view.list_known() || !IsAmong(former.returning, member.volume()))
      continue;
    return kUndo.Act(DeleteSlot{member.name}, member.name,
                     member.name + " serves again, with a new record",
                     {"CreateSlot " + member.name});
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (!volume.retained || volume.terminating || !IsAmong(former.returning, &volume)) continue;
    return kUndo.Act(AdoptVolume{volume.name, volume.uid}, volume.member, kGoesBack,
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
  return kUndo.Act(RecordFormerMembers{settled}, "", "the former members serve again");
}

// ---- the change

Verdict EndAllPods(const View& view) {
  const std::string why = std::string(kGoesBack) + ": the present ones stop first";
  const PodFacts* ending = nullptr;
  for (const MemberView& member : view.members()) {
    const PodFacts* pod = member.pod();
    if (pod == nullptr) continue;
    if (pod->terminating) {
      ending = pod;
      continue;
    }
    // The cluster must not stop if Kubernetes would refuse its next pods.
    return WaitIfRefused(view, kUndo.Act(DeletePod{pod->name, pod->uid, PodOf(view, member)},
                                         member.name, why, {"RecordFormerMembers"}));
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (!pod.terminating) return kUndo.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
    ending = &pod;
  }
  return ending == nullptr ? Verdict() : WaitForEndOf(*ending, why);
}

// The record after the change: both states change places. Every volume of the present one is left
// behind, also that of a member that had not joined yet. If the recovery has not ended, the member
// that is left may never have been alone. It could not serve without the others then, so nobody can
// go back to it.
model::FormerMembers ChangePlaces(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  model::FormerMembers next;
  next.since = view.now();
  next.undone = true;
  next.returning = former.volumes;
  // If these have not all come back from an earlier change, their voters are on record: all but the
  // one that had been alone.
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

Verdict GoBackToFormer(const View& view) {
  const std::string obstacle = UndoBlocker(view);
  if (!obstacle.empty()) {
    constexpr PlanMaker kIdle{kUndoRule, api::Operation::kNone};
    return kIdle.Wait("", "a person asked that the cluster goes back to its former members",
                      obstacle + "; to take that back: kubectl -n " + view.desired().ns() +
                          " annotate etcdcluster " + view.desired().name() + " " +
                          std::string(model::kAnnotationUndoRecovery) + "-");
  }
  if (ParseClusterId(view.observed().annotated_cluster_id) != view.cluster_id()) {
    return std::nullopt;  // Surroundings puts the id on record first
  }
  if (Verdict ended = EndAllPods(view)) return ended;
  return kUndo.Act(RecordFormerMembers{ChangePlaces(view), /*takes_over=*/true}, "",
                   std::string(kGoesBack) + ": no member runs any more",
                   {"AdoptVolume", "CreateSlot", "CreatePod"});
}

}  // namespace

Verdict UndoRecovery(const View& view) {
  const model::FormerMembers& former = view.desired().former;
  if (!view.formed() || view.desired().order || former.voters == 0) return std::nullopt;
  if (Verdict apart = KeepApart(view)) return apart;
  Verdict change = IsUndoApproved(view) ? GoBackToFormer(view) : std::nullopt;
  if (change && (change->next || change->exclusive)) return change;
  Verdict back = BringBack(view);
  return back ? std::move(back) : std::move(change);
}

}  // namespace quorate::op::plan
