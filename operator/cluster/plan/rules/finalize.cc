// Finalize: clean up after a deleted cluster. Its timeline is closed first (planned_stop.h), with a
// final backup if spec.deletion.backupStoreRef asks for one; a hibernated cluster wakes for that.
// The pods go next, then the volumes as the reclaim policy says (a claim that never had a volume
// always goes), then the slots, then the finalizer. Members are not removed from the member list
// one by one: there is no cluster left to protect, and a member that cannot be removed must not
// block the deletion. Only where the members of another cluster go on without ours, ours leave the
// list first (LeaveSourceCluster).
//
// Foreground deletion, as Argo CD does it, deletes the slots before this rule runs. Their volumes
// are then strays of this cluster and are treated the same way.
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/rules/migration.h"
#include "operator/cluster/plan/rules/planned_stop.h"
#include "operator/cluster/plan/rules/recovery.h"

namespace quorate::op::plan {
namespace {

constexpr PlanMaker kFinalize{"finalize", api::Operation::kDelete};

const PodFacts* AnyPod(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.pod()) return member.pod();
  }
  return view.observed().stray_pods.empty() ? nullptr : &view.observed().stray_pods.front();
}

const PodFacts* AnyRunningPod(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.pod() && !member.pod()->terminating) return member.pod();
  }
  for (const PodFacts& pod : view.observed().stray_pods) {
    if (!pod.terminating) return &pod;
  }
  return nullptr;
}

// A cluster that has no ID yet cannot be backed up. Its PVCs still have data if it has just adopted
// them, or if a restore is about to replace them.
bool LacksFinalBackup(const View& view, const VolumeFacts& volume) {
  return view.spec().deletion.backup_store_ref && view.observed().last_backup.name.empty() &&
         !IsHandedOver(view) && !volume.cluster_id.empty();
}

// Only a stored closing shows that the archive has every write.
bool MayBeMissingFromArchive(const View& view, const VolumeFacts& volume) {
  if (!view.spec().archive || view.spec().deletion.backup_store_ref || volume.cluster_id.empty())
    return false;
  const std::optional<model::Closing>& closing = ClosingOf(view);
  return !closing || (closing->stored != true && closing->backup.empty());
}

Verdict DisposeOf(const View& view, const VolumeFacts& volume) {
  if (volume.terminating || volume.retained) return std::nullopt;
  if (volume.never_bound) {
    return kFinalize.Act(DeleteVolume{volume.name, volume.uid}, volume.member,
                         "the cluster is being deleted, and this PVC was never bound");
  }
  if (view.observed().identity.state == api::IdentityState::kRecreated) {
    return kFinalize.Act(
        RetainVolume{volume.name, volume.uid}, volume.member,
        "the re-created EtcdCluster is being deleted before it has adopted this PVC");
  }
  const bool retains = view.spec().storage.reclaim.on_delete == api::Reclaim::kRetain;
  // A restore may not have marked all the PVCs that it replaced.
  const model::LastRestore& last = view.desired().history.last_restore;
  const RetainVolume retain{volume.name, volume.uid,
                            IsPast(last, volume.cluster_id) ? last.restore : "", !retains};
  if (retains || LacksFinalBackup(view, volume)) {
    return kFinalize.Act(
        retain, volume.member,
        retains ? "the cluster is being deleted, and storage.reclaim.onDelete is Retain"
                : "the cluster is being deleted, and no final backup has this data");
  }
  if (MayBeMissingFromArchive(view, volume)) {
    return kFinalize.Act(retain, volume.member,
                         "the archive may lack the last writes, and there is no final backup; "
                         "delete the PVC if you do not need them");
  }
  return kFinalize.Act(DeleteVolume{volume.name, volume.uid}, volume.member,
                       "the cluster is being deleted, and storage.reclaim.onDelete is Delete");
}

Verdict DisposeOfVolumes(const View& view) {
  for (const MemberView& member : view.members()) {
    if (member.volume() == nullptr) continue;
    if (Verdict verdict = DisposeOf(view, *member.volume())) return verdict;
  }
  for (const VolumeFacts& volume : view.observed().stray_volumes) {
    if (Verdict verdict = DisposeOf(view, volume)) return verdict;
  }
  return std::nullopt;
}

}  // namespace

Verdict Finalize(const View& view) {
  if (!view.desired().deleted()) return std::nullopt;
  if (!view.observed().has_finalizer) {
    return kFinalize.Wait("", "the cluster is being deleted, and cleanup is complete",
                          "the API server to remove the object");
  }
  const std::string why = "the cluster is being deleted";
  if (Verdict closing = AwaitClosing(view, kFinalize, why)) return closing;
  if (Verdict out = LeaveSourceCluster(view)) return out;
  if (const PodFacts* pod = AnyRunningPod(view)) {
    return kFinalize.Act(DeletePod{pod->name, pod->uid}, pod->name,
                         "the cluster is being deleted; its pods are stopped first");
  }
  if (Verdict offer = AwaitStores(view, kFinalize, why)) return offer;
  if (const PodFacts* pod = AnyPod(view)) {
    return kFinalize.Wait(pod->name, "the cluster is being deleted; its pods are stopped first",
                          PodDeletionWait(view, *pod));
  }
  if (Verdict volumes = DisposeOfVolumes(view)) return volumes;
  for (const MemberView& member : view.members()) {
    if (member.slot == nullptr) continue;
    return kFinalize.Act(DeleteSlot{member.name}, member.name,
                         "the cluster is being deleted, and this member is cleaned up");
  }
  return kFinalize.Act(RemoveFinalizer{}, "",
                       "the cluster is being deleted, and cleanup is complete");
}

}  // namespace quorate::op::plan
