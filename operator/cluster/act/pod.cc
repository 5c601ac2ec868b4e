#include "foundation/base/bytes.h"
#include "operator/access/connection.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/act/admission.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/act/member_pod.h"
#include "operator/cluster/act/restore_job.h"
#include "operator/cluster/act/steps.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/kube/find_object.h"
#include "operator/kube/resource.h"
#include "operator/model/history.h"
#include "operator/model/restore_record.h"
#include "operator/model/served_spec.h"
#include "operator/model/timeline.h"
#include "operator/pki/root_secret.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

// A pod that may form a cluster is created only if no record says that the cluster was formed, and
// never if it is to join another one.
Status MayForm(const Context& context) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  if (!model::RecordedClusterId(cluster).empty())
    return OutOfDate("the cluster is already bootstrapped");
  // A return to an earlier state begins with a backup, however the cluster began.
  const bool returns = !model::HistoryOf(cluster).last_restore.restore.empty();
  const auto& bootstrap = cluster.spec.bootstrap;
  const bool joins = bootstrap && bootstrap->migrate_from && !bootstrap->restore && !returns;
  return joins ? Status(OutOfDate("the cluster joins an existing one")) : Status();
}

// A member of a cluster that gave way to an earlier state must not run again, and neither must one
// that was left behind when a lost quorum was recovered.
Status BelongsToThePresent(const Context& context, const plan::CreatePod& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const std::string id = ToHex(step.cluster_id.value);
  const model::History history = model::HistoryOf(cluster);
  if (model::IsPast(history.last_restore, id)) {
    return OutOfDate("cluster " + id + " was replaced by a restore");
  }
  const model::FormerMembers& former = history.old_members;
  if (former.volumes.empty()) return {};
  const std::string name = api::VolumeName(step.slot);
  const auto claim = context.kube.Get(resources::kPersistentVolumeClaims, context.Ref(name));
  if (!claim.ok()) return kube::IsNotFound(claim.error()) ? Status() : claim.error();
  if (!former.Has(kube::Uid(*claim))) return {};
  return OutOfDate("PVC " + name + " belongs to an old member");
}

// Refuses if the member's claim is being deleted: Kubernetes deletes it with the last scheduled pod
// that uses it.
Status KeepsItsData(const Context& context, const std::string& member) {
  const auto claim =
      context.kube.Get(resources::kPersistentVolumeClaims, context.Ref(api::VolumeName(member)));
  if (!claim.ok()) return kube::IsNotFound(claim.error()) ? Status() : claim.error();
  const bool holds_data = !kube::Annotation(*claim, api::kAnnotationMemberId).empty();
  if (!kube::IsDeleting(*claim) || !holds_data) return {};
  const auto slot = TRY(context.LiveSlot(member));
  if (!slot || slot->spec.leave) return {};
  const auto cluster = TRY(context.LiveCluster());
  if (cluster.meta.deleted || model::HistoryOf(cluster).position.IsHandedOver()) return {};
  return OutOfDate("the PVC of " + member +
                   " is being deleted, and its data would be lost with its pod");
}

// Revisions that were lost are given again from now on. Backups must know that before any is made.
Status RecordRecovery(const Context& context) {
  const auto now = std::chrono::floor<std::chrono::seconds>(context.clock.WallNow());
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  model::History history = TRY(model::ReadHistory(cluster));
  model::StartRecoveryTimeline(history, cluster.meta.uid, model::RecordedClusterId(cluster), now);
  TRY(AnnotateCluster(context.kube, cluster, model::WriteHistory(history)));
  return {};
}

// A pod made from a record with another revision would be deleted as outdated, and so would each of
// its successors. The empty record stands for the current spec.
std::string RecordOfCurrentSpec(const plan::Desired& desired) {
  const std::string parts = model::WritePodParts(desired.spec());
  const auto recorded = plan::WithPodParts(desired, parts);
  return recorded && recorded->revision == desired.revision ? parts : "";
}

// Writes onto the EtcdMember which spec this pod and all later ones are made from.
Status RecordPodSpec(const Context& context, const api::EtcdMember& slot,
                     const plan::CreatePod& step) {
  std::string parts = plan::PodPartsFor(context.desired, context.observed, step);
  if (parts.empty()) parts = RecordOfCurrentSpec(context.desired);
  const std::string key(plan::kAnnotationPodSpec);
  const auto recorded = slot.meta.annotations.find(key);
  if (recorded != slot.meta.annotations.end() && recorded->second == parts) return {};
  return context.MergeOnce(resources::kEtcdMembers, slot.meta.name, slot.meta.uid,
                           {{"metadata", {{"annotations", {{key, parts}}}}}});
}

// A step that comes late must not change the spec of a member whose pod is another one by now.
Status RecordUpdate(const Context& context, const plan::DeletePod& step) {
  const auto pod = TRY(kube::FindObject(context.kube, resources::kPods, context.Ref(step.pod)));
  const auto slot = TRY(context.LiveSlot(step.pod));
  if (!slot || !pod || kube::Uid(*pod) != step.uid) return {};
  return RecordPodSpec(context, *slot, *step.successor);
}

// A member whose own spec Kubernetes no longer admits would stay down, although the user has
// corrected the spec.
plan::CreatePod ChooseSource(const Context& context, plan::CreatePod step) {
  const auto is_admitted = [&](const plan::CreatePod& candidate) {
    const Json pod = MakeMemberPod(context, candidate);
    if (!CheckMemoryLimit(pod).ok()) return false;
    auto made = WithPullSecrets(context, pod);
    if (made.ok()) made = context.kube.Create(resources::kPods, *made, {.dry_run = true});
    if (made.ok()) return true;
    const kube::Reason reason = kube::ReasonOf(made.error());
    return reason != kube::Reason::kInvalid && reason != kube::Reason::kForbidden;
  };
  if (step.source != plan::PodSource::kRecordedOrCurrent) return step;
  const plan::Desired own = plan::DesiredForPod(context.desired, context.observed, step);
  if (own.revision == context.desired.revision || is_admitted(step)) return step;
  plan::CreatePod updated = step;
  updated.source = plan::PodSource::kCurrent;
  // A quota may have released the member's last pod between the two dry runs.
  return is_admitted(updated) && !is_admitted(step) ? updated : step;
}

// Lets the server notice a restored volume (server/guard/pod_identity.h). These are variables,
// which older servers ignore, and no part of the revision, so they restart no member.
Json WithPodIdentity(const Context& context, Json pod) {
  if (!kube::Annotation(pod, api::kAnnotationServer).empty()) return pod;  // it runs etcd
  int volumes = 0;
  const auto count = [&](const plan::VolumeFacts& volume) {
    if (!volume.retained && !volume.lost && !volume.terminating) ++volumes;
  };
  for (const plan::Slot& slot : context.observed.slots) {
    if (slot.volume) count(*slot.volume);
  }
  for (const plan::VolumeFacts& volume : context.observed.stray_volumes) count(volume);
  const std::string serial = std::to_string(context.clock.WallNow().time_since_epoch().count());
  const std::string identity =
      context.desired.uid() + "/" + serial + "/$(QUORATE_POD_UID)/" + std::to_string(volumes);
  for (Json& container : pod["spec"]["containers"]) {
    if (container["name"] != "server") continue;
    container["env"].push_back({{"name", "QUORATE_POD_UID"},
                                {"valueFrom", {{"fieldRef", {{"fieldPath", "metadata.uid"}}}}}});
    container["env"].push_back({{"name", "QUORATE_POD"}, {"value", identity}});
  }
  return pod;
}

// A restore takes a handover for good, and its pod has other containers and settings than the
// member's. A restore in place has tried that pod before it stopped the members.
Status DryRunRestoredMember(const Context& context, plan::CreatePod member) {
  member.start = plan::Start::kRestored;
  const Json pod = TRY(WithPullSecrets(context, MakeMemberPod(context, member)));
  TRY(CheckMemoryLimit(pod));
  const auto asked = context.kube.Create(resources::kPods, pod, {.dry_run = true});
  if (asked.ok() || kube::IsAlreadyExists(asked.error())) return {};
  return Annotate(asked.error(), "dry run of the member's pod");
}

// The pod records the version of the Secret that was observed, so it is left to the next pass.
Status PrepareRootSecret(const Context& context, const plan::CreatePod& restore) {
  if (!TRY(LacksRootSecret(context, restore))) return {};
  const Json secret =
      pki::MakeRootSecret(context.desired.cluster, access::NewPassword(context.random));
  TRY(pki::StoreSecret(context.kube, std::nullopt, secret));
  return OutOfDate("Secret " + kube::Name(secret) + " has just been created for the restore");
}

}  // namespace

Status Do(const Context& context, const plan::CreatePod& step) {
  const auto slot = TRY(context.LiveSlot(step.slot));
  if (!slot) return OutOfDate("member " + step.slot + " has no EtcdMember or is being removed");
  TRY(step.forms() ? MayForm(context) : BelongsToThePresent(context, step));
  if (step.start == plan::Start::kRecover) TRY(RecordRecovery(context));
  // The pod waits for the Secrets that it mounts, so the next pass looks whether they are there.
  context.cert_store.Forget(context.desired.uid());
  const plan::CreatePod chosen = ChooseSource(context, step);
  Json pod = TRY(MakePodFor(context, chosen));
  pod = TRY(WithPullSecrets(context, std::move(pod)));
  TRY(CheckMemoryLimit(pod));
  if (step.start == plan::Start::kRestore) {
    if (!IsInPlace(context.desired)) TRY(DryRunRestoredMember(context, chosen));
    TRY(PrepareRootSecret(context, chosen));
  }
  TRY(RecordPodSpec(context, *slot, chosen));
  return context.CreateOnce(resources::kPods, WithPodIdentity(context, pod));
}

// Reads the claim again: if it is being deleted, the member's data would end with its pod. The next
// pod is tried in a dry run before the present one goes.
Status Do(const Context& context, const plan::DeletePod& step) {
  TRY(KeepsItsData(context, step.pod));
  if (step.successor) TRY(DryRunNextPod(context, *step.successor, step.uid));
  const auto& order = context.desired.history.order;
  if (step.successor && order && order->source && context.observed.restore.problem.empty()) {
    plan::CreatePod restore = *step.successor;
    restore.start = plan::Start::kRestore;
    TRY(DryRunNextPod(context, restore, step.uid));
    TRY(LacksRootSecret(context, restore));  // an unusable one must not stop the members
  }
  const bool updates = step.successor && step.successor->source == plan::PodSource::kCurrent;
  if (updates) TRY(RecordUpdate(context, step));
  return context.DeleteOnce(resources::kPods, step.pod, step.uid);
}

Status Do(const Context& context, const plan::RecordRestore& step) {
  if (step.report) TRY(MayForm(context));
  Json patch;
  patch["metadata"]["annotations"][plan::kAnnotationRestored] =
      step.report ? Json(*step.report) : Json();
  return context.MergeOnce(resources::kPersistentVolumeClaims, step.volume, step.uid, patch);
}

Status Do(const Context& context, const plan::LabelPod& step) {
  return context.MergeOnce(
      resources::kPods, step.pod, step.uid,
      {{"metadata", {{"labels", {{std::string(api::kLabelRole), step.role}}}}}});
}

}  // namespace quorate::op::act
