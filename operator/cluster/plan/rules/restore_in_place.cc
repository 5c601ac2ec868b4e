// RestoreInPlace: carries out an approved EtcdRestore, which restores the cluster to an earlier
// state under its own name (operator/model/restore_record.h). This rule runs before all rules that
// manage members.
//
// The order of steps prevents two clusters from running at once, and keeps an undo possible. First
// all pods are stopped, then the slots are deleted. Up to this point, the old cluster restarts by
// itself if the restore cannot continue. BeginAnew is the single write that ends the old cluster.
// Then its volumes are retained, and Bootstrap creates the cluster from the backup. No data is
// deleted.
//
// An undo works the same way, but uses the retained volumes: each one is adopted, and
// RecordLostSlot (FinishInFlight) and RecreatePod restart the members.
#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/cluster/plan/evidence.h"
#include "operator/cluster/plan/memory.h"
#include "operator/cluster/plan/rules/bootstrap.h"
#include "operator/cluster/plan/rules/lost_slot.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/recovery.h"
#include "operator/cluster/plan/rules/verdicts.h"
#include "operator/cluster/plan/undo.h"
#include "operator/model/encryption.h"
#include "operator/model/timeline.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRestoreRule = "restore in place";
constexpr PlanMaker kRestoreInPlace{kRestoreRule, api::Operation::kRestore};

// Waits while no other rule may start or remove a member.
Plan WaitExclusively(const std::string& member, const std::string& reason,
                     std::string waiting_for) {
  return kRestoreInPlace.Wait<WaitingExclusively>(member, reason, std::move(waiting_for));
}

// ---- before BeginAnew

// A member that was removed from the member list has no data that the others lack.
bool IsRemoved(const View& view, const MemberView& member) {
  return view.list_known() && member.listed == nullptr;
}

// Returns a member whose data would be lost with its pod although the cluster may still need it, or
// nullptr.
const MemberView* WithDataAtRisk(const View& view) {
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    if (member.pod() == nullptr || member.pod()->terminating || IsRemoved(view, member)) continue;
    // The pod of a lost volume keeps restarting, but holds nothing.
    if (volume != nullptr && volume->lost && member.server() == nullptr &&
        HasLostItsData(view, member))
      continue;
    if (member.doomed || (volume != nullptr && volume->terminating)) return &member;
  }
  return nullptr;
}

// Returns what must happen before the first pod is stopped, or "" if nothing blocks the restore.
std::string RestoreBlocker(const View& view, const model::RestoreOrder& order) {
  if (view.spec().replicas == 0) return "spec.replicas to be raised above 0";
  if (view.MovesIn() && !IsSourceGone(view)) {
    return "spec.repair.foreignMembers to remove the members of the source cluster, which need "
           "this cluster's members for quorum";
  }
  if (!order.source) {
    if (const auto undo = ObstacleToUndoRestore(view)) return "usable volumes, because " + *undo;
  } else if (const std::string& problem = view.observed().restore.problem; !problem.empty()) {
    return "a backup that can be restored: " + problem;
  }
  if (order.source && view.observed().auth_is_open) {
    return "spec.auth to be in effect, because the restored cluster would admit no clients: " +
           view.observed().auth_problem;
  }
  const MemberView* risky = WithDataAtRisk(view);
  if (risky == nullptr) return "";
  return "a new member to replace " + risky->name +
         ", because its PVC is missing or being deleted, and its data would be lost with its pod; "
         "to discard that data, delete the pod";
}

// Returns the member whose pod is stopped next, or nullptr if none is running. Removed members go
// first, because only a quorum can confirm that their data is not needed.
const MemberView* NextToStop(const View& view) {
  const MemberView* next = nullptr;
  for (const MemberView& member : view.members()) {
    if (member.pod() == nullptr || member.pod()->terminating) continue;
    if (IsRemoved(view, member)) return &member;
    if (next == nullptr) next = &member;
  }
  return next;
}

// Returns a pod that is terminating, or nullptr.
const PodFacts* AnyTerminatingPod(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.pod() != nullptr) return member.pod();
  }
  return view.observed().stray_pods.empty() ? nullptr : &view.observed().stray_pods.front();
}

Verdict StopPods(const View& view, const std::string& why) {
  const std::string stops = why + "; its members are stopped first";
  if (const MemberView* member = NextToStop(view)) {
    DeletePod step{member->pod()->name, member->pod()->uid};
    // The cluster must not be stopped if Kubernetes would reject its next pods.
    if (view.formed()) step.successor = PodOf(view, *member);
    return WaitIfRefused(view,
                         kRestoreInPlace.Act(step, member->name, stops,
                                             {"BeginAnew", "CreateSlot for the first member"}));
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (!pod.terminating) return kRestoreInPlace.Act(DeletePod{pod.name, pod.uid}, pod.name, stops);
  }
  const PodFacts* pod = AnyTerminatingPod(view);
  return pod == nullptr ? Verdict()
                        : WaitExclusively(pod->name, stops, PodDeletionWait(view, *pod));
}

Verdict RemoveSlot(const MemberView& member, const std::string& why) {
  if (!member.leaving) {
    return kRestoreInPlace.Act(MarkLeaving{member.name, api::SlotReason::kRestore, why, {}},
                               member.name, why, {"DeleteSlot " + member.name});
  }
  return kRestoreInPlace.Act(DeleteSlot{member.name}, member.name,
                             why + "; the volume is retained");
}

// A restore was cancelled, or cannot continue, after it marked members as leaving. Their slots are
// deleted, so that Bootstrap or RecordLostSlot creates new ones for the same volumes.
Verdict Reinstate(const View& view, const std::string& why) {
  for (const MemberView& member : view.members()) {
    if (!member.leaving || member.volume() == nullptr) continue;
    if (member.volume()->terminating && !view.list_known()) continue;  // as in RecordLostSlot
    if (member.slot->object.spec.leave->reason != api::SlotReason::kRestore) continue;
    if (view.formed() && !member.joined) continue;  // FinishInFlight removes it
    return kRestoreInPlace.Act(DeleteSlot{member.name}, member.name,
                               why + ": " + member.name + " stays, with a new EtcdMember",
                               {"CreateSlot " + member.name});
  }
  return std::nullopt;
}

// The cluster may serve while an order waits, so the restore would discard more than was approved.
Verdict ExpireOrder(const View& view, const model::RestoreOrder& order,
                    const std::string& obstacle) {
  const auto& started = view.desired().history.started;
  const auto issued = std::ranges::find(started, order.restore, &model::StartedRestore::uid);
  if (issued == started.end() || (obstacle.empty() && AnyTerminatingPod(view) == nullptr))
    return std::nullopt;
  const auto limit = obstacle.empty() ? model::kRestoreFailsAfter : std::chrono::minutes(1);
  if (view.now() - issued->time < limit) return std::nullopt;
  const std::string& last_wait = MemoryOf(view.desired()).plan.waiting_for;
  const std::string& cause = obstacle.empty() ? last_wait : obstacle;
  const std::string message =
      "it waited too long for " + (cause.empty() ? "the members to stop" : cause);
  constexpr PlanMaker kIdle{kRestoreRule, api::Operation::kNone};
  return kIdle.Act(AbortRestore{"Blocked", message}, "",
                   "the approval of EtcdRestore " + order.name + " has lapsed: " + message);
}

Verdict ExecuteOrder(const View& view, const model::RestoreOrder& order) {
  const std::string why =
      "EtcdRestore " + order.name +
      (order.source ? " is restoring the cluster from a backup" : " is undoing the last restore");
  const std::string obstacle = RestoreBlocker(view, order);
  if (Verdict expired = ExpireOrder(view, order, obstacle)) return expired;
  if (!obstacle.empty()) {
    if (Verdict back = Reinstate(view, "the restore cannot continue")) return back;
    constexpr PlanMaker kIdle{kRestoreRule, api::Operation::kNone};
    return kIdle.Wait("", why, obstacle);
  }
  if (view.formed() && ParseClusterId(view.observed().annotated_cluster_id) != view.cluster_id()) {
    return std::nullopt;  // Surroundings records the cluster ID first
  }
  if (IdentityConflict(view)) return std::nullopt;  // the user must resolve that first
  if (Verdict wait = AwaitAnswer(view, kRestoreInPlace, why)) return wait;
  if (view.list_known()) {
    if (Verdict lost = RecordLostSlot(view, kRestoreRule)) return lost;
  }
  if (Verdict ended = StopPods(view, why)) return ended;
  for (const MemberView& member : view.members()) {
    if (member.slot != nullptr) return RemoveSlot(member, why);
  }
  return kRestoreInPlace.Act(BeginAnew{order.restore}, "", why + "; all members are stopped",
                             {order.source ? "CreateSlot for the first member" : "AdoptVolume"});
}

// ---- after BeginAnew

// Removes members of the replaced cluster that a second operator created at the last moment.
Verdict RemoveLeftovers(const View& view) {
  const std::string why = "it belongs to a cluster that a restore has replaced";
  const std::string seed = view.formed() ? "" : SeedName(view);
  for (const MemberView& member : view.members()) {
    const VolumeFacts* volume = member.volume();
    const bool past =
        volume != nullptr && IsPast(view.desired().history.last_restore, volume->cluster_id);
    const bool over = view.formed() ? past && member.listed == nullptr : member.name != seed;
    if (member.slot == nullptr || !over) continue;
    const PodFacts* pod = member.pod();
    if (pod == nullptr) return RemoveSlot(member, why);
    if (pod->terminating) return WaitExclusively(member.name, why, PodDeletionWait(view, *pod));
    return kRestoreInPlace.Act(DeletePod{pod->name, pod->uid}, member.name, why);
  }
  if (view.formed()) return std::nullopt;  // RecordLostSlot does it
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (pod.name == seed) continue;
    if (pod.terminating) return WaitExclusively(pod.name, why, PodDeletionWait(view, pod));
    return kRestoreInPlace.Act(DeletePod{pod.name, pod.uid}, pod.name, why);
  }
  return std::nullopt;
}

// Members that an undo restarts still have their old peer URLs. If spec.tls.mode has changed since,
// their pods must accept both protocols until Encrypt has updated those URLs.
Verdict AcceptOldPeerUrls(const View& view, const VolumeFacts& volume) {
  const api::Encryption phase = model::EncryptionOf(view.desired().cluster);
  const bool speaks_tls = model::Prefers(phase, true);
  const bool reached = model::AcceptsBoth(phase) || volume.encrypted == speaks_tls;
  if (reached || view.spec().server == api::ServerKind::kEtcd) return std::nullopt;
  return kRestoreInPlace.Act(
      SetEncryption{speaks_tls ? api::Encryption::kPreferTls : api::Encryption::kPreferPlaintext},
      volume.member,
      "the restarted members have peer URLs with " +
          std::string(volume.encrypted ? "https" : "http") +
          ", so they will first accept both TLS and plaintext",
      {"AdoptVolume"});
}

// A re-created EtcdCluster may have the annotations from before a restore. They name the cluster
// that the restore replaced, although nobody has asked for an undo.
bool IsKeptForUnknownRestore(const View& view, const VolumeFacts& volume) {
  const model::History& history = view.desired().history;
  if (view.desired().identity() == view.desired().uid()) return false;
  const std::optional<Time> undone = model::BranchTimeOf(history);
  return history.last_restore.source || (undone && volume.kept_since > undone);
}

// Retains the volumes of the replaced cluster, then adopts the volumes that an undo uses again.
Verdict SettleVolumes(const View& view) {
  const model::LastRestore& current = view.desired().history.last_restore;
  const std::string id = ToHex(view.cluster_id().value);
  const auto& volumes = view.observed().stray_volumes;
  const auto serves_again = [&](const VolumeFacts& volume) {
    return CanServeAgain(volume, id) && !IsKeptForUnknownRestore(view, volume);
  };
  const auto next = std::ranges::find_if(volumes, serves_again);
  const bool begins = !view.formed() && view.observed().slots.empty();
  for (const VolumeFacts& volume : volumes) {
    if (volume.retained || volume.terminating) continue;
    const bool first = begins && volume.member != SeedName(view);
    const bool other = next != volumes.end() && volume.cluster_id != id;
    if (!first && !other && !IsPast(current, volume.cluster_id)) continue;
    if (volume.never_bound) {
      return kRestoreInPlace.Act(DeleteVolume{volume.name, volume.uid}, volume.member,
                                 "this PVC was never bound, and its member no longer exists");
    }
    return kRestoreInPlace.Act(
        RetainVolume{volume.name, volume.uid, current.restore}, volume.member,
        "a restore has replaced its cluster; the volume is retained so that EtcdRestore " +
            current.name + " can be undone");
  }
  if (next == volumes.end()) return std::nullopt;
  for (const VolumeFacts& volume : volumes) {
    if (!serves_again(volume)) continue;
    if (Verdict both = AcceptOldPeerUrls(view, volume)) return both;
  }
  return kRestoreInPlace.Act(AdoptVolume{next->name, next->uid}, next->member,
                             "the cluster continues with its data from before the last restore",
                             {"CreateSlot " + next->member, "CreatePod " + next->member});
}

}  // namespace

Verdict RestoreInPlace(const View& view) {
  const Desired& desired = view.desired();
  const bool restored = !desired.history.last_restore.restore.empty();
  if (Verdict left = restored ? RemoveLeftovers(view) : std::nullopt) return left;
  if (desired.history.order) return ExecuteOrder(view, *desired.history.order);
  if (Verdict back = Reinstate(view, "the restore was cancelled")) return back;
  if (!restored) return std::nullopt;
  if (Verdict volumes = SettleVolumes(view)) return volumes;
  return desired.history.last_restore.source ? std::nullopt
                                             : RecordListedMembers(view, kRestoreInPlace);
}

}  // namespace quorate::op::plan
