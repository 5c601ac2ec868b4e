#include "operator/controllers/backup/tracking_controller.h"

#include <algorithm>
#include <set>
#include <utility>

#include "foundation/base/strings.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/truncated_name.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/second_store_ref.h"
#include "operator/controllers/backup/store_placement.h"
#include "operator/controllers/backup/stored_manifests.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/phases.h"
#include "operator/model/backup_tracking.h"
#include "operator/model/origin.h"
#include "operator/model/tools_release.h"

namespace quorate::op::controllers::backup {
namespace {

namespace contract = backup_contract;
namespace resources = kube::resources;
using Backups = std::vector<api::EtcdBackup>;
using runtime::Requeue;

constexpr std::chrono::hours kTrackingInterval{24};
constexpr std::chrono::minutes kTrackingDeadline{15};  // the pod lists the archive too
// The variable must stay below the kernel's limit of 128 KiB.
constexpr std::size_t kTrackedBackupsMax = 10'000;

std::string TrackingPodName(const std::string& cluster) {
  return cluster + "-untracked";
}

std::string WorkOf(const api::EtcdCluster& cluster, const std::string& store) {
  return cluster.meta.uid + "/" + store;
}

bool IsSteady(const api::EtcdCluster& cluster) {
  return IsServing(cluster) && !cluster.meta.deleted && !cluster.spec.paused &&
         cluster.spec.replicas > 0 && !api::AwaitsAdoption(cluster) &&
         !model::HistoryOf(cluster).order;
}

// Empty if nothing suggests that the store has a backup without an EtcdBackup.
std::string DigestOfReasons(const api::EtcdCluster& cluster, const std::string& store,
                            const Backups& backups) {
  std::set<std::string> reasons;
  const contract::FolderOrigin origin = model::OriginOf(cluster, model::HistoryOf(cluster));
  const std::string name = cluster.meta.namespace_name + "/" + cluster.meta.name + "/";
  if (std::ranges::any_of(origin.ancestors, [&](const contract::FolderPosition& ancestor) {
        return ancestor.folder.empty() || ancestor.folder.starts_with(name);
      }))
    reasons.insert(FormatFolderOrigin(origin));
  const bool protects = model::ProtectsBackups(cluster);
  for (const api::EtcdBackup& backup : backups) {
    if (backup.spec.store_ref.name != store || !backup.status.completion_time) continue;
    const bool is_completed = backup.status.phase == api::BackupPhase::kCompleted;
    const bool has_failed_attempt = backup.status.attempt > (is_completed ? 1 : 0);
    if (has_failed_attempt || (protects && backup.spec.deletion_policy == api::Reclaim::kRetain))
      reasons.insert(backup.meta.uid);
  }
  std::string text;
  for (const std::string& reason : reasons) text += reason;
  return text.empty() ? text : api::ShortHash(text);
}

// nullopt: now.
std::optional<api::Time> NextQuestion(const api::EtcdCluster& cluster, const std::string& store,
                                      const Backups& backups) {
  const model::StoreTracking last = model::TrackingOf(cluster)[store];
  const bool has_inherited = std::ranges::any_of(backups, [&](const api::EtcdBackup& backup) {
    const std::string& uid = backup.status.cluster_uid;
    return last.earlier_uids.contains(uid) && !api::HadUid(cluster, uid);
  });
  if (last.digest != DigestOfReasons(cluster, store, backups) ||
      (has_inherited && model::HasBackupSince(last, store, backups)))
    return std::nullopt;
  return last.time.value_or(cluster.meta.created.value_or(api::Time())) + kTrackingInterval;
}

Result<std::set<std::string>> StoresOf(kube::Reader& cached, const api::EtcdCluster& cluster,
                                       const std::vector<api::EtcdBackupSchedule>& schedules,
                                       const Backups& backups) {
  std::set<std::string> named;
  if (cluster.spec.archive) named.insert(cluster.spec.archive->store_ref.name);
  for (const api::EtcdBackupSchedule& one : schedules) named.insert(one.spec.store_ref.name);
  if (model::ProtectsBackups(cluster)) {
    for (const api::EtcdBackup& one : backups) named.insert(one.spec.store_ref.name);
    for (const auto& [store, answer] : model::TrackingOf(cluster)) named.insert(store);
  }
  std::set<std::string> stores;
  for (const std::string& name : named) {
    if (TRY(kube::FindObject(cached, resources::kEtcdBackupStores,
                             {cluster.meta.namespace_name, name})))
      stores.insert(name);
  }
  return stores;
}

// Only the fields that this controller reads, because it runs on each change of a cluster.
api::EtcdBackup Skim(const kube::Json& object) {
  const auto text = [&](const char* pointer) { return kube::Text(object, pointer); };
  api::EtcdBackup backup;
  backup.meta.uid = kube::Uid(object);
  backup.meta.created = api::ParseTime(text("/metadata/creationTimestamp"));
  backup.spec.store_ref.name = text("/spec/storeRef/name");
  if (text("/spec/deletionPolicy") == "Delete") backup.spec.deletion_policy = api::Reclaim::kDelete;
  if (text("/status/phase") == "Running") backup.status.phase = api::BackupPhase::kRunning;
  if (text("/status/phase") == "Completed") backup.status.phase = api::BackupPhase::kCompleted;
  backup.status.attempt = static_cast<std::int32_t>(kube::Number(object, "/status/attempt"));
  backup.status.completion_time = api::ParseTime(text("/status/completionTime"));
  backup.status.cluster_uid = text("/status/clusterUID");
  backup.status.location = LocationOf(object);
  return backup;
}

}  // namespace

Result<Requeue> TrackingController::Reconcile(const kube::ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(context_.cached, resources::kEtcdClusters, ref));
  if (!object) return Requeue{};
  auto cluster = ReadCluster(context_.cached, *object);
  if (!cluster.ok()) return Requeue{};  // the cluster's own controller reports it
  const Job job = TRY(runner_.FindCached(cluster->meta, TrackingPodName(ref.name),
                                         std::string(model::kTrackedBackups) + "=" + ref.name));
  if (!job.exists() && !IsSteady(*cluster)) return Requeue{};
  Subject subject{*std::move(cluster)};
  subject.schedules = TRY(ListSchedulesOf(context_.cached, subject.cluster));
  for (const kube::ObjectPtr& backup : TRY(context_.cached.ListByField(
           resources::kEtcdBackups, ref.ns, kClusterRefField, ref.name)))
    subject.backups.push_back(Skim(*backup));
  subject.stores =
      TRY(StoresOf(context_.cached, subject.cluster, subject.schedules, subject.backups));
  if (job.exists()) {
    TRY(Finish(subject, job));
    return Requeue{PodPacer::kPoll};
  }
  // A running backup may be complete in the store, and may have the store's PVC.
  const auto runs = [](const api::EtcdBackup& backup) {
    return backup.status.phase == api::BackupPhase::kRunning;
  };
  if (std::ranges::any_of(subject.backups, runs) || subject.backups.size() > kTrackedBackupsMax)
    return Requeue{};
  std::chrono::milliseconds wait = kTrackingInterval;
  for (const std::string& store : subject.stores) {
    const auto next = NextQuestion(subject.cluster, store, subject.backups);
    if (next > context_.Now()) {
      wait = std::min<std::chrono::milliseconds>(wait, *next - context_.Now());
      continue;
    }
    wait = PodPacer::kPoll;
    if (!pacer_.Admit(WorkOf(subject.cluster, store), context_.clock.Now())) continue;
    TRY(Start(subject, store));
    break;
  }
  return Requeue{wait};
}

Status TrackingController::Start(const Subject& subject, const std::string& store) {
  const api::EtcdCluster& cluster = subject.cluster;
  const api::EtcdCluster approved = WithApprovedSpec(cluster);
  JobSpec spec =
      runner_.MakeSpec(api::ToJson(cluster), TrackingPodName(cluster.meta.name), &approved);
  if (!model::HasToolsOf(approved.spec, model::kOriginRelease))
    spec.image = runner_.OperatorsImage(approved);
  TRY(PreferArchiverNode(context_.cached, cluster, store, spec));
  AddTimelines(cluster, spec);
  std::vector<std::string> tracked;
  for (const api::EtcdBackup& backup : subject.backups) {
    if (!backup.status.location.empty())
      tracked.push_back(contract::TrackingIdOf(backup.status.location));
  }
  spec.command = {contract::kUntrackedCommand, model::FolderOf(cluster)};
  spec.environment[contract::kTrackedVariable] = strings::Join(tracked, ",");
  if (model::ProtectsBackups(cluster)) spec.environment[contract::kWithRetainedVariable] = "true";
  spec.deadline = kTrackingDeadline;
  spec.labels[model::kTrackedBackups] = cluster.meta.name;
  spec.annotations[model::kTrackedBackups] = model::FormatTracking(
      cluster.meta.uid, {{store, {DigestOfReasons(cluster, store, subject.backups)}}});
  const Job job = TRY(runner_.Start(spec, store));
  // The store and its backups report that it cannot be used.
  const auto* blocked = job.As<JobBlocked>();
  if (blocked != nullptr && blocked->cause == JobBlocked::Cause::kNameTaken)
    Warn(cluster, store, blocked->message);
  return {};
}

Status TrackingController::Finish(const Subject& subject, const Job& job) {
  // The pod's own deadline does not count while it waits for a node.
  const auto* running = job.As<JobRunning>();
  if (job.As<JobBlocked>() != nullptr ||
      (running != nullptr && running->created >= context_.Now() - kTrackingDeadline))
    return {};
  const api::EtcdCluster& cluster = subject.cluster;
  model::BackupTracking tracking = model::TrackingOf(cluster);
  std::erase_if(tracking, [&](const auto& one) { return !subject.stores.contains(one.first); });
  const auto* done = job.As<JobSucceeded>();
  const auto found = contract::ParseUntrackedReport(done != nullptr ? done->report : "");
  for (auto [store, answer] :
       model::ParseTracking(cluster.meta.uid, kube::Annotation(job.pod, model::kTrackedBackups))) {
    if (!found) {
      const auto* failed = job.As<JobFailed>();
      Warn(
          cluster, store,
          failed != nullptr ? failed->message : "pod " + kube::Name(job.pod) + " has not answered");
      continue;
    }
    const bool is_complete = TRY(CreateRecords(subject, store, found->backups));
    if (!is_complete || found->has_more) answer.digest = "incomplete";
    answer.time = api::ParseTime(kube::Text(job.pod, "/metadata/creationTimestamp"));
    answer.earlier_uids = found->earlier_uids;
    answer.unmanaged = found->unmanaged;
    if (answer.unmanaged > tracking[store].unmanaged) {
      context_.events.Record(
          api::ToJson(cluster), runtime::EventType::kNormal, "UnmanagedBackups", "Backup",
          "EtcdBackupStore " + store + " has " + std::to_string(answer.unmanaged) +
              " backups of this name that no retention deletes; to list them: kubectl quorate -n " +
              cluster.meta.namespace_name + " backups " + cluster.meta.name);
    }
    tracking[store] = std::move(answer);
    kube::Json patch;
    patch["metadata"]["uid"] = cluster.meta.uid;
    patch["metadata"]["annotations"][model::kTrackedBackups] =
        model::FormatTracking(cluster.meta.uid, tracking);
    TRY(context_.live.Patch(resources::kEtcdClusters,
                            {cluster.meta.namespace_name, cluster.meta.name},
                            kube::PatchType::kMerge, patch, {}));
    if (is_complete) pacer_.Forget(WorkOf(cluster, store));
  }
  return runner_.Delete(job);
}

Result<bool> TrackingController::CreateRecords(
    const Subject& subject, const std::string& store_name,
    const std::vector<contract::UntrackedBackup>& found) {
  if (found.empty()) return true;
  const api::EtcdCluster& cluster = subject.cluster;
  const auto store = TRY(context_.Read<api::EtcdBackupStore>(
      context_.cached, resources::kEtcdBackupStores, {cluster.meta.namespace_name, store_name}));
  if (!store) return false;
  const auto backups = TRY(ListOfCluster<api::EtcdBackup>(
      context_.cached, resources::kEtcdBackups, cluster.meta.namespace_name, cluster.meta.name));
  const auto second = SecondStoreOf(cluster, {store_name}, subject.schedules, backups);
  bool is_complete = true;
  for (const contract::UntrackedBackup& backup : found) {
    const auto name = CreateRecord(context_.live, MakeRecord(backup, cluster, *store, second));
    if (!name.ok()) Warn(cluster, store_name, name.error().message);
    is_complete = is_complete && name.ok() && name->has_value();
  }
  return is_complete;
}

void TrackingController::Warn(const api::EtcdCluster& cluster, const std::string& store,
                              const std::string& cause) {
  context_.events.Record(api::ToJson(cluster), runtime::EventType::kWarning, "BackupsNotTracked",
                         "Backup",
                         "retention may miss backups in EtcdBackupStore " + store +
                             " that have no EtcdBackup; retrying: " + cause);
}

}  // namespace quorate::op::controllers::backup
