#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>

#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"
#include "foundation/base/restored_hash.h"
#include "operator/api/names.h"
#include "operator/cluster/act/annotate_cluster.h"
#include "operator/cluster/act/steps.h"
#include "operator/cluster/plan/approval.h"
#include "operator/cluster/plan/earlier_data.h"
#include "operator/cluster/plan/last_members.h"
#include "operator/cluster/plan/other_copies.h"
#include "operator/kube/resource.h"
#include "operator/model/defaults_record.h"
#include "operator/model/encryption.h"
#include "operator/model/history.h"
#include "operator/model/origin.h"
#include "operator/model/restore_record.h"
#include "operator/model/timeline.h"
#include "operator/model/volume_record.h"

namespace quorate::op::act {
namespace {

// How long the first member may take to hash all that it has.
constexpr std::chrono::minutes kHashPatience{10};

// Changes annotations of the cluster. Fails if the cluster has changed since it was read.
Status WriteRecord(const Context& context, const api::EtcdCluster& cluster,
                   const model::AnnotationChanges& changes) {
  TRY(AnnotateCluster(context.kube, cluster, changes));
  return {};
}

// How the keys of the restored member differ from those that the trial restored, as a sentence; "":
// they are the same, or its server does not say what it has hashed (etcd before 3.6).
Result<std::string> FindDifference(const Context& context, const std::string& content_hash) {
  const auto etcd = TRY(context.Etcd());
  etcdclient::CallOptions options = context.Call();
  options.timeout = kHashPatience;
  options.one_round = true;  // if the pod is gone, only the next reconcile can recreate it
  const std::string endpoint = etcd->endpoints().front();
  auto hash = TRY(etcd->HashKv(endpoint, Revision{0}, options));
  if (hash.hash_revision() > hash.compact_revision() && hash.compact_revision() > 0) {
    // Somebody who knows the member's own address has written already.
    hash = TRY(etcd->HashKv(endpoint, Revision{hash.compact_revision()}, options));
  }
  const bool tells = hash.hash_revision() != 0 && hash.hash_revision() == hash.compact_revision();
  if (!tells) return std::string();
  const auto content = static_cast<std::uint32_t>(std::strtoul(content_hash.c_str(), nullptr, 10));
  const std::uint32_t expected = HashKvOfRestored(content, hash.compact_revision());
  if (hash.hash() == expected) return std::string();
  return "the restored member's keys differ from those of the test restore: its HashKV at "
         "revision " +
         std::to_string(hash.hash_revision()) + " is " + std::to_string(hash.hash()) + ", not " +
         std::to_string(expected);
}

api::Time WallSeconds(const Context& context) {
  return std::chrono::floor<std::chrono::seconds>(context.clock.WallNow());
}

// The stored copies of the PVCs that the user has declined by approving spec.bootstrap.restore.
std::vector<backup_contract::FolderPosition> FindCopiesOfDeclinedVolumes(
    const Context& context, std::vector<backup_contract::FolderPosition> copies) {
  const plan::View view(context.desired, context.observed, WallSeconds(context));
  const auto requested = plan::RequestedRestore(view);
  if (!requested || !plan::IsApproved(view, requested->choice.id)) return {};
  const auto sets = plan::FindVolumeSets(view, plan::KeptVolumes(view));
  std::erase_if(copies, [&](const backup_contract::FolderPosition& copy) {
    return std::ranges::none_of(sets, [&](const plan::VolumeSet& set) {
      return plan::DataOf(view, set).origin.folder == copy.folder;
    });
  });
  return copies;
}

// An approved restore from another folder is a decision against the other copies of this name.
void RecordSource(const Context& context, const plan::RestoredData& restored,
                  model::History& history) {
  const std::string own = model::FolderOf(context.desired.cluster);
  if (history.last_restore.past.empty())
    model::BeginOrigin(history, own, backup_contract::kOriginRestore);
  const model::Timeline& fork = restored.fork;
  if (history.position.origin.folder != own || fork.source_timeline.empty()) return;
  // A quoratectl before 0.7 names only the backup.
  backup_contract::FolderPosition state{
      fork.source.substr(0, fork.source.rfind('/')),
      backup_contract::MakePosition({}, fork.source_timeline, fork.source_cluster,
                                    fork.branch_revision)};
  if (!restored.state.empty()) state = restored.state.front();
  if (state.folder == own || !state.position.known()) return;
  // A snapshot may have more revisions than its manifest says.
  state.position.revision_max = state.position.spans.front().last =
      std::max(state.position.revision(), fork.branch_revision);
  state.time = api::FormatTime(WallSeconds(context));
  if (history.last_restore.restore.empty()) state.handover = history.position.received;
  model::AddAncestor(history, std::move(state));
  // The origin has room for only a few, and the sources of earlier restores must stay in it.
  for (std::size_t i = 1; i < restored.state.size() && history.last_restore.restores.size() <= 1;
       ++i) {
    if (restored.state[i].folder != own) model::AddAncestor(history, restored.state[i]);
  }
  model::GiveUp(history, history.last_restore.restore.empty()
                             ? FindCopiesOfDeclinedVolumes(context, restored.target_states)
                             : restored.target_states);
}

// Completes the timeline from what the first member has restored. For spec.bootstrap.restore, it
// also records whether the store had newer data; an EtcdRestore shows that in its own status.
model::AnnotationChanges RecordRestoredBackup(const Context& context, model::History history) {
  plan::RestoredData restored;
  for (const plan::Slot& slot : context.observed.slots) {
    if (slot.volume && slot.volume->restored) restored = *slot.volume->restored;
  }
  const plan::RestoreSource& source = context.observed.restore;
  if (history.timelines.empty() || history.last_restore.restore.empty()) {
    model::StartTimeline(history, context.desired.uid(),
                         {.cause = backup_contract::kCauseRestore, .source = source.path},
                         WallSeconds(context));
  }
  if (const model::Timeline& fork = restored.fork; fork.start_revision != 0) {
    model::Timeline& timeline = history.timelines.back();
    timeline.source = fork.source;
    timeline.source_timeline = fork.source_timeline;
    timeline.source_cluster = fork.source_cluster;
    timeline.branch_revision = fork.branch_revision;
    timeline.start_revision = fork.start_revision;
  }
  RecordSource(context, restored, history);
  if (!history.last_restore.restore.empty()) return model::WriteHistory(history);
  history.restored_from = restored.backup;
  model::AnnotationChanges changes = model::WriteHistory(history);
  if (restored.newer) {
    api::RestoreSpec newer = *restored.newer;
    const bool is_copy = !restored.copy.empty() && !source.copy_store.empty();
    newer.store_ref = api::LocalRef{is_copy ? source.copy_store : source.store_name};
    changes[std::string(api::kAnnotationNewerBackup)] = model::FormatOffer(newer);
  }
  return changes;
}

Status RecordFailure(const Context& context, const api::EtcdCluster& cluster,
                     const std::string& reason, const std::string& message) {
  model::History history = TRY(model::ReadHistory(cluster));
  history.last_restore.failure_reason = reason;
  history.last_restore.failure = message;
  return WriteRecord(context, cluster, model::WriteHistory(history));
}

Result<model::VolumeRecord> ReadAdoptedRecord(const Context& context, const std::string& id) {
  for (const plan::VolumeFacts& volume : context.observed.stray_volumes) {
    if (volume.retained || !volume.last_member || volume.cluster_id != id) continue;
    const kube::Json claim =
        TRY(context.kube.Get(kube::resources::kPersistentVolumeClaims, context.Ref(volume.name)));
    return model::ReadVolumeRecord(kube::TextMap(claim, "/metadata/annotations"));
  }
  return model::VolumeRecord();
}

// The copies that the user has decided against by approving these PVCs.
std::vector<backup_contract::FolderPosition> FindDeclinedCopies(const plan::View& view) {
  const std::vector<plan::VolumeSet> sets = plan::EarlierVolumeSets(view);
  const plan::VolumeSet* const approved = plan::FindApprovedSet(view, sets);
  std::vector<backup_contract::FolderPosition> declined;
  if (approved == nullptr) return declined;
  for (const plan::OtherCopy& other : plan::FindOtherCopies(view, plan::DataOf(view, *approved))) {
    if (other.blocks || approved->IsOutdated())
      declined.push_back({other.copy.folder, other.copy.position});
  }
  return declined;
}

// A cluster without a history of its own continues that of its PVCs.
model::AnnotationChanges InheritPosition(const Context& context, model::History history,
                                         const std::string& id) {
  if (!history.timelines.empty() || history.position != model::PositionRecord()) return {};
  const plan::View view(context.desired, context.observed, WallSeconds(context));
  const std::string folder = model::FolderOf(context.desired.cluster);
  plan::Volumes volumes = plan::OwnVolumes(view);
  std::erase_if(volumes, [&](const plan::VolumeFacts* volume) {
    return volume->retained || volume->cluster_id != id;
  });
  // A running cluster may only be recording its ID again.
  const bool is_new = !view.formed() && context.observed.slots.empty();
  if (volumes.empty() && is_new) {
    model::BeginOrigin(history, folder, backup_contract::kOriginMigration);
    return model::WriteHistory(history);
  }
  std::erase_if(volumes, [](const plan::VolumeFacts* volume) { return !volume->position; });
  // PVCs of a release before 0.6 do not say which timeline they are on, so there is no origin.
  if (volumes.empty()) return {};
  const model::VolumePosition& position = *plan::NewestOf(volumes)->position;
  if (!is_new && position == model::VolumePosition()) return {};
  history.timelines = position.timelines;
  history.position = position.record;
  if (is_new) {
    const auto declined = FindDeclinedCopies(view);
    model::ResumeOrigin(history, folder, id, view.now());
    model::GiveUp(history, declined);
    history.position.comparison.was_approved =
        plan::FindApprovedSet(view, plan::EarlierVolumeSets(view)) != nullptr;
    if (position.outdated || !declined.empty())
      model::ForkAtOrigin(history, context.desired.uid(), id);
  }
  return model::WriteHistory(history);
}

}  // namespace

// A cluster that returned to an earlier state is compared first. Until its id is on record, no
// Service leads to its member.
Status Do(const Context& context, const plan::LatchClusterId& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  const std::string id = ToHex(step.cluster_id.value);
  const std::string key(api::kAnnotationClusterId);
  model::History history = TRY(model::ReadHistory(cluster));
  const model::LastRestore& last_restore = history.last_restore;
  // A cluster that returned before its id was on record has no past: the id is that of before.
  const bool returned = last_restore.restore != context.desired.history.last_restore.restore;
  if (returned || model::IsPast(last_restore, id)) {
    return OutOfDate("cluster " + id + " was replaced by a restore");
  }
  const auto present = cluster.meta.annotations.find(key);
  if (present != cluster.meta.annotations.end() && !model::IsPast(last_restore, present->second)) {
    if (present->second == id) return {};
    return OutOfDate("the cluster ID is recorded as " + present->second + ", not " + id);
  }
  if (!last_restore.failure.empty()) return OutOfDate("the restore has failed");
  if (step.newborn && !last_restore.content_hash.empty()) {
    const std::string difference = TRY(FindDifference(context, last_restore.content_hash));
    if (!difference.empty()) {
      return RecordFailure(context, cluster, "RestoredDiffers", difference);
    }
  }
  TRY(SupersedeOtherVolumes(context, step));
  const model::VolumeRecord adopted = TRY(ReadAdoptedRecord(context, id));
  model::AnnotationChanges changes = {
      {key, id},
      {std::string(api::kAnnotationDefaults),
       model::DefaultsRecord(cluster, step.newborn || adopted.compacts)}};
  if (!adopted.version.empty()) changes[model::kAnnotationReachedVersion] = adopted.version;
  const auto& bootstrap = context.desired.spec().bootstrap;
  if (step.newborn && bootstrap && bootstrap->restore) {
    if (cluster.spec.bootstrap && history.position.received.empty())
      history.position.received = cluster.spec.bootstrap->handover;
    changes.merge(RecordRestoredBackup(context, history));
  } else if (step.newborn) {
    model::BeginOrigin(history, model::FolderOf(cluster), backup_contract::kOriginEmpty);
    changes.merge(model::WriteHistory(history));
  }
  if (!step.newborn) changes.merge(InheritPosition(context, history, id));
  return WriteRecord(context, cluster, changes);
}

// Only over the very object that was planned on: a phase must never be skipped.
Status Do(const Context& context, const plan::SetEncryption& step) {
  return WriteRecord(context, context.desired.cluster,
                     {{std::string(api::kAnnotationEncryption),
                       model::FormatEncryptionRecord(step.phase, step.since)}});
}

// Two clusters must never run at once. So neither a pod nor a slot may be left, from which another
// operator could make one.
Status Do(const Context& context, const plan::BeginAnew& step) {
  const api::EtcdCluster cluster = TRY(context.LiveCluster());
  for (const auto* resource : {&kube::resources::kPods, &kube::resources::kEtcdMembers}) {
    const auto left = TRY(context.kube.List(*resource, context.desired.ns(),
                                            api::MemberSelector(context.desired.identity())));
    if (!left.empty()) {
      return OutOfDate(std::string(resource->kind) + " " + kube::Name(*left.front()) +
                       " still exists");
    }
  }
  const auto changes = TRY(model::BeginRestore(cluster, step.restore, WallSeconds(context)));
  return WriteRecord(context, cluster, changes);
}

// Only over the very object that was planned on: a late record would let members start on data that
// the cluster has left behind. Revisions that were lost are given again from the take-over on, so
// backups must know its time.
Status Do(const Context& context, const plan::RecordFormerMembers& step) {
  model::History history = context.desired.history;
  history.old_members = step.record;
  model::AnnotationChanges changes;
  if (step.takes_over) {
    const auto left = TRY(context.kube.List(kube::resources::kPods, context.desired.ns(),
                                            api::MemberSelector(context.desired.identity())));
    if (!left.empty()) return OutOfDate("pod " + kube::Name(*left.front()) + " still exists");
    model::StartUndoRecoveryTimeline(history, context.desired.uid(),
                                     model::RecordedClusterId(context.desired.cluster),
                                     WallSeconds(context));
    changes[std::string(api::kAnnotationRecover)] = std::nullopt;
    changes[std::string(api::kAnnotationUndoRecovery)] = std::nullopt;
  }
  changes.merge(model::WriteHistory(history));
  return WriteRecord(context, context.desired.cluster, changes);
}

Status Do(const Context& context, const plan::AbortRestore& step) {
  const api::EtcdCluster& cluster = context.desired.cluster;
  model::History history = context.desired.history;
  if (!history.order) return RecordFailure(context, cluster, step.reason, step.message);
  for (model::StartedRestore& started : history.started) {
    if (started.uid == history.order->restore) started.failure = step.message;
  }
  history.order.reset();
  return WriteRecord(context, cluster, model::WriteHistory(history));
}

Status Do(const Context& context, const plan::BindApproval& step) {
  return WriteRecord(context, context.desired.cluster, {{step.annotation, step.id}});
}

Status Do(const Context& context, const plan::EndRecovery& step) {
  return WriteRecord(context, context.desired.cluster, {{step.annotation, std::nullopt}});
}

}  // namespace quorate::op::act
