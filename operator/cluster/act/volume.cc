#include <algorithm>

#include "foundation/base/bytes.h"
#include "operator/api/etcd_restore.h"
#include "operator/api/names.h"
#include "operator/cluster/act/steps.h"
#include "operator/cluster/act/volume_positions.h"
#include "operator/cluster/plan/closing.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/kube/resource.h"
#include "operator/model/encryption.h"
#include "operator/model/restore_record.h"
#include "operator/model/volume_record.h"

namespace quorate::op::act {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr const char* kSupersededMark = "superseded";

Status AnnotateClaim(const Context& context, const std::string& name, const std::string& uid,
                     const Json& annotations) {
  return context.MergeOnce(resources::kPersistentVolumeClaims, name, uid,
                           {{"metadata", {{"annotations", annotations}}}});
}

// Refuses if the claim belongs to the cluster that runs now: a return was taken back meanwhile.
Status IsOfThePast(const Context& context, const std::string& volume) {
  const auto claim = context.kube.Get(resources::kPersistentVolumeClaims, context.Ref(volume));
  if (!claim.ok()) return kube::IsNotFound(claim.error()) ? Status() : claim.error();
  const std::string id = kube::Annotation(*claim, api::kAnnotationClusterId);
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  if (id.empty() || id != model::RecordedClusterId(cluster)) return {};
  return OutOfDate("PVC " + volume + " belongs to the current cluster");
}

// Whether the PVC is retained only because its cluster is deleted, and not because a restore or a
// quorum recovery has left it behind.
bool IsOfLastMember(const Context& context, const plan::RetainVolume& step) {
  if (!context.desired.deleted() || context.desired.history.old_members.Has(step.uid)) return false;
  return std::ranges::none_of(context.observed.stray_volumes, [&](const plan::VolumeFacts& volume) {
    return volume.uid == step.uid &&
           model::IsPast(context.desired.history.last_restore, volume.cluster_id);
  });
}

// The position that a PVC keeps once it is retained; nullopt if it stays as it is.
std::optional<model::VolumePosition> LastPosition(const plan::View& view, const std::string& uid) {
  const plan::Volumes volumes = plan::OwnVolumes(view);
  const auto volume = std::ranges::find(volumes, uid, &plan::VolumeFacts::uid);
  const plan::Desired& desired = view.desired();
  if (volume == volumes.end() ||
      !FollowsCluster(desired.cluster, desired.history, uid, (*volume)->cluster_id))
    return std::nullopt;
  const std::optional<model::VolumePosition>& recorded = (*volume)->position;
  if (recorded && recorded->record.IsHandedOver()) return std::nullopt;
  model::VolumePosition position = CurrentPosition(desired.history);
  if (desired.deleted()) return position;
  const plan::ServerFacts* const server = plan::MostAdvancedServer(view);
  if (server == nullptr || !recorded || recorded->timelines != position.timelines)
    return std::nullopt;
  position.record.closing.reset();
  position.revision_max = server->revision;
  return position;
}

bool IsMemberListed(const etcdserverpb::MemberListResponse& list, const Json& claim,
                    const api::EtcdCluster& cluster) {
  const std::string id = kube::Annotation(claim, api::kAnnotationMemberId);
  const std::string name = kube::Label(claim, api::kLabelMember);
  return std::any_of(list.members().begin(), list.members().end(), [&](const auto& member) {
    return (!id.empty() && ToHex(member.id()) == id) ||
           api::HasPeerUrl({member.peerurls().begin(), member.peerurls().end()}, cluster, name);
  });
}

}  // namespace

// The claim has no owner reference, so that Kubernetes' garbage collector never deletes data.
Status Do(const Context& context, const plan::CreateVolume& step) {
  const auto slot = TRY(context.LiveSlot(step.slot));
  if (!slot || slot->spec.leave)
    return OutOfDate("member " + step.slot + " has no EtcdMember or is being removed");
  Json claim = context.MakeLabelled(resources::kPersistentVolumeClaims, api::VolumeName(step.slot));
  claim["metadata"]["labels"][std::string(api::kLabelMember)] = step.slot;
  claim["metadata"]["labels"][std::string(api::kLabelComponent)] = "member";
  claim["metadata"]["annotations"] = api::VolumeAnnotations(context.desired.ns());
  claim["spec"] = {{"accessModes", {"ReadWriteOnce"}},
                   {"resources", {{"requests", {{"storage", slot->spec.storage_size.text}}}}}};
  if (slot->spec.storage_class_name) {
    claim["spec"]["storageClassName"] = *slot->spec.storage_class_name;
  }
  return context.CreateOnce(resources::kPersistentVolumeClaims, claim);
}

// Kubernetes refuses a request below the present one, so a late step cannot shrink anything.
Status Do(const Context& context, const plan::GrowVolume& step) {
  return context.MergeOnce(resources::kPersistentVolumeClaims, step.volume, step.uid,
                           {{"spec", {{"resources", {{"requests", {{"storage", step.size}}}}}}}});
}

Status Do(const Context& context, const plan::BindVolume& step) {
  Json marks = {{std::string(api::kAnnotationClusterId), ToHex(step.cluster_id.value)},
                {std::string(api::kAnnotationMemberId), ToHex(step.member_id.value)},
                {std::string(api::kAnnotationEncrypted),
                 model::UsesTls(context.desired.cluster) ? "true" : "false"}};
  marks[model::kAnnotationPosition] =
      model::FormatVolumePosition(CurrentPosition(context.desired.history));
  for (const plan::Slot& slot : context.observed.slots) {
    const bool of_etcd = slot.pod && slot.pod->server == api::ServerKind::kEtcd;
    if (slot.object.meta.name == step.slot && of_etcd) {
      marks[std::string(api::kAnnotationServer)] = api::Word(api::ServerKind::kEtcd);
    }
  }
  return AnnotateClaim(context, api::VolumeName(step.slot), step.uid, marks);
}

Status Do(const Context& context, const plan::RetainVolume& step) {
  if (!step.kept_for.empty()) TRY(IsOfThePast(context, step.volume));
  const auto now = std::chrono::floor<std::chrono::seconds>(context.clock.WallNow());
  Json marks = {{std::string(api::kAnnotationRetained), api::FormatTime(now)}};
  marks[std::string(api::kAnnotationLastMember)] = IsOfLastMember(context, step) ? "true" : "false";
  // A cluster that is deleted before it has resumed knows less than the PVC.
  if (IsOfLastMember(context, step) && !model::RecordedDefaults(context.desired.cluster).empty())
    marks.update(Json(model::VolumeRecordOf(context.desired.cluster)));
  if (const auto position =
          LastPosition(plan::View(context.desired, context.observed, now), step.uid))
    marks[model::kAnnotationPosition] = model::FormatVolumePosition(*position);
  if (!step.kept_for.empty()) {
    marks[std::string(api::kAnnotationKeptFor)] = step.kept_for;
    marks[std::string(api::kAnnotationKeptForName)] = context.desired.history.last_restore.name;
  }
  return AnnotateClaim(context, step.volume, step.uid, marks);
}

Status Do(const Context& context, const plan::AdoptVolume& step) {
  const auto claim = context.kube.Get(resources::kPersistentVolumeClaims, context.Ref(step.volume));
  if (!claim.ok()) return claim.error();
  if (kube::Uid(*claim) != step.uid) {
    return OutOfDate("PVC " + step.volume + " has been re-created");
  }
  std::string since = kube::Annotation(*claim, api::kAnnotationRetained);
  if (since.empty()) {
    since = api::FormatTime(std::chrono::floor<std::chrono::seconds>(context.clock.WallNow()));
  }
  // The marks that tell this PVC from those of removed members are about to go.
  std::string last = kube::Annotation(*claim, api::kAnnotationLastMember);
  auto position = model::ParseVolumePosition(kube::Annotation(*claim, model::kAnnotationPosition));
  if (position && !last.empty() && last != "true") position->outdated = true;
  if (last == kSupersededMark || !kube::Annotation(*claim, api::kAnnotationKeptFor).empty() ||
      kube::Annotation(*claim, api::kAnnotationRetained).empty())
    last = "true";
  return context.MergeOnce(
      resources::kPersistentVolumeClaims, step.volume, step.uid,
      {{"metadata",
        {{"labels", {{std::string(api::kLabelClusterUid), context.desired.identity()}}},
         {"annotations",
          {{std::string(api::kAnnotationRetained), nullptr},
           {std::string(api::kAnnotationKeptFor), nullptr},
           {std::string(api::kAnnotationKeptForName), nullptr},
           {std::string(api::kAnnotationLastMember), last.empty() ? Json() : Json(last)},
           {model::kAnnotationPosition,
            position ? Json(model::FormatVolumePosition(*position)) : Json()},
           {std::string(api::kAnnotationAdopted), since}}}}}});
}

Status SupersedeOtherVolumes(const Context& context, const plan::LatchClusterId& step) {
  // A running cluster that only records its ID again has not chosen against these PVCs.
  if (!step.newborn && !context.observed.slots.empty()) return {};
  for (const auto* volumes : {&context.observed.kept_volumes, &context.observed.stray_volumes}) {
    for (const plan::VolumeFacts& volume : *volumes) {
      const bool looks_current = volume.last_member || (!volume.retained && !volume.superseded);
      if (!looks_current || volume.member_id.empty() ||
          volume.cluster_id == ToHex(step.cluster_id.value))
        continue;
      TRY(AnnotateClaim(context, volume.name, volume.uid,
                        {{std::string(api::kAnnotationLastMember), kSupersededMark}}));
    }
  }
  return {};
}

// Asks for the member list once more before data is deleted: its member must be out of the list.
// Exceptions: the user deleted the cluster with the policy Delete, or the claim never had a volume
// and so has no data.
Status Do(const Context& context, const plan::DeleteVolume& step) {
  const auto claim = context.kube.Get(resources::kPersistentVolumeClaims, context.Ref(step.volume));
  if (!claim.ok() && kube::IsNotFound(claim.error())) return {};
  if (!claim.ok()) return claim.error();
  if (kube::Uid(*claim) != step.uid) return {};
  if (kube::Label(*claim, api::kLabelClusterUid) != context.desired.identity()) {
    return OutOfDate("PVC " + step.volume + " exists and does not belong to this cluster");
  }
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const bool by_word =
      cluster.meta.deleted && cluster.spec.storage.reclaim.on_delete == api::Reclaim::kDelete;
  const bool never_bound = kube::Text(*claim, "/spec/volumeName").empty();
  if (!by_word && !never_bound) {
    const auto etcd = TRY(context.Etcd());
    const auto list = TRY(context.LiveMembers(*etcd));
    if (IsMemberListed(list, *claim, context.desired.cluster)) {
      return OutOfDate("PVC " + step.volume + " holds the data of a member");
    }
  }
  return context.DeleteOnce(resources::kPersistentVolumeClaims, step.volume, step.uid);
}

}  // namespace quorate::op::act
