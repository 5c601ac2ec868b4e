#include "operator/controllers/backup/manifests_controller.h"

#include <algorithm>
#include <set>
#include <utility>

#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/api/validate.h"
#include "operator/cluster/act/second_store.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/second_store_ref.h"
#include "operator/controllers/backup/store_placement.h"
#include "operator/controllers/backup/stored_manifests.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/phases.h"
#include "operator/kube/find_object.h"
#include "operator/model/origin.h"
#include "operator/model/tools_release.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::chrono::seconds kManifestsDeadline{180};

struct ManifestsTarget {
  api::BackupSpec stores;
  std::string folder;     // empty: the store has no data of the cluster
  std::string completed;  // the time of the newest backup there
  bool has_running_backup = false;
};

std::string ManifestsPodName(const std::string& cluster) {
  return cluster + "-manifests";
}

// What the folder's origin has gained without a write, which the stores must learn before the next
// backup; empty: nothing.
std::string LaterFactsOf(const api::EtcdCluster& cluster) {
  const auto origin = model::OriginOf(cluster, model::HistoryOf(cluster));
  if (origin.reopened.empty() && origin.given_up.empty()) return {};
  return FormatFolderOrigin(origin);
}

// By store. A rebuild reads the folder with the newest data, which may be that of an earlier UID.
Result<std::map<std::string, ManifestsTarget>> FindManifestsTargets(
    kube::Reader& cached, const api::EtcdCluster& cluster) {
  std::map<std::string, ManifestsTarget> targets;
  std::set<std::string> in_use;
  const auto schedules = TRY(ListSchedulesOf(cached, cluster));
  for (const auto& schedule : schedules) {
    in_use.insert(schedule.spec.store_ref.name);
    if (!LaterFactsOf(cluster).empty())
      targets[schedule.spec.store_ref.name].folder = model::FolderOf(cluster);
  }
  std::map<std::string, kube::ObjectPtr> newest;  // by store; the others need not be parsed
  for (const kube::ObjectPtr& backup :
       TRY(cached.ListByField(resources::kEtcdBackups, cluster.meta.namespace_name,
                              kClusterRefField, cluster.meta.name))) {
    const auto text = [&](const char* pointer) { return kube::Text(*backup, pointer); };
    if (kube::IsDeleting(*backup) || !api::HadUid(cluster, text("/status/clusterUID"))) continue;
    const std::string store = text("/spec/storeRef/name");
    if (kube::Name(*backup) == cluster.status.backup.last_successful_name) in_use.insert(store);
    ManifestsTarget& target = targets[store];
    target.has_running_backup |= text("/status/phase") == "Running";
    if (text("/status/phase") != "Completed" || text("/status/completionTime") < target.completed)
      continue;
    target.completed = text("/status/completionTime");
    const std::string location = text("/status/location");
    target.folder = location.substr(0, location.rfind('/'));
    if (kube::Annotation(*backup, kAnnotationMadeFor).empty()) newest[store] = backup;
  }
  if (const auto& archive = cluster.spec.archive) {
    in_use.insert(archive->store_ref.name);
    targets[archive->store_ref.name].folder = model::FolderOf(cluster);
  }
  std::erase_if(targets, [&](const auto& target) {
    return target.second.folder.empty() || !in_use.contains(target.first);
  });
  for (auto& [store, target] : targets) {
    std::vector<api::EtcdBackup> backups;
    if (newest.contains(store))
      backups.push_back(TRY(api::FromJson<api::EtcdBackup>(*newest[store])));
    target.stores.store_ref.name = store;
    target.stores.copy_store_ref = SecondStoreOf(cluster, {store}, schedules, backups);
  }
  return targets;
}

// nullopt: there is none, or it cannot be used, which the backup or the archive reports.
Result<std::optional<api::BackupStoreSpec>> FindManifestsCopy(kube::Reader& cached,
                                                              const std::string& ns,
                                                              const api::BackupSpec& refs) {
  std::optional<api::BackupStoreSpec> copy;
  if (!refs.copy_store_ref) return copy;
  std::vector<api::EtcdBackupStore> stores;
  for (const std::string& name : {refs.store_ref.name, refs.copy_store_ref->name}) {
    const auto object = TRY(kube::FindObject(cached, resources::kEtcdBackupStores, {ns, name}));
    if (!object) return copy;
    stores.push_back(TRY(api::FromJson<api::EtcdBackupStore>(*object)));
    if (!api::Validate(stores.back()).empty()) return copy;
  }
  if (TRY(act::FindObstacle(stores[0], stores[1], cached)).empty()) copy = stores[1].spec;
  return copy;
}

// Of a cluster or a pod, by store.
std::map<std::string, std::string> StoredDigestsOf(const Json& object) {
  std::map<std::string, std::string> digests;
  const Json record = ParseJson(kube::Annotation(object, kLabelStoresManifests));
  if (!record.is_object()) return digests;
  for (const auto& [store, digest] : record.items()) {
    if (digest.is_string()) digests[store] = digest.get<std::string>();
  }
  return digests;
}

// Only a current status tells whether the spec is valid and approved.
bool ServesItsSpec(const api::EtcdCluster& cluster, const Json& object) {
  return IsServing(cluster) && !cluster.meta.deleted && !cluster.spec.paused &&
         cluster.spec.replicas > 0 && !api::AwaitsAdoption(cluster) &&
         cluster.status.observed_generation == cluster.meta.generation &&
         kube::Text(object, "/status/phase") != "InvalidSpec";
}

std::string ManifestsDigest(const api::EtcdCluster& cluster, const std::string& store,
                            const ManifestsTarget& target) {
  Json spec = StoredSpecOf(cluster);
  // It is often turned off after a refused deletion has already removed the users and schedules.
  spec.erase("deletionProtection");
  return api::ShortHash(DumpJson(Json::array({store, target.folder, spec})) +
                        LaterFactsOf(cluster));
}

bool LacksSaveManifests(const api::EtcdCluster& cluster) {
  return !model::HasToolsOf(cluster.spec, {0, 5, 0});
}

// The first record of a cluster that an older operator has backed up; empty for any other.
std::map<std::string, std::string> DigestsAtUpgrade(
    const api::EtcdCluster& cluster, const std::map<std::string, ManifestsTarget>& targets,
    std::chrono::system_clock::time_point operator_start) {
  std::map<std::string, std::string> digests;
  if (cluster.meta.annotations.contains(kLabelStoresManifests) || !LacksSaveManifests(cluster))
    return digests;
  for (const auto& [store, target] : targets) {
    const auto completed = api::ParseTime(target.completed);
    if (completed && *completed < operator_start)
      digests[store] = ManifestsDigest(cluster, store, target);
  }
  return digests;
}

}  // namespace

Result<Requeue> ManifestsController::Reconcile(const kube::ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(context_.cached, resources::kEtcdClusters, ref));
  if (!object) return Requeue{};
  const auto cluster = ReadCluster(context_.cached, *object);
  if (!cluster.ok()) return Requeue{};  // the cluster's own controller reports it
  const Job job = TRY(runner_.FindCached(cluster->meta, ManifestsPodName(ref.name),
                                         std::string(kLabelStoresManifests) + "=" + ref.name));
  if (job.exists()) {
    TRY(Finish(*object, job));
    return Requeue{PodPacer::kPoll};
  }
  if (!ServesItsSpec(*cluster, *object)) return Requeue{};
  const auto targets = TRY(FindManifestsTargets(context_.cached, *cluster));
  if (const auto first = DigestsAtUpgrade(*cluster, targets, started_); !first.empty()) {
    TRY(Record(*object, first));
    return Requeue{PodPacer::kPoll};
  }
  auto stored = StoredDigestsOf(*object);
  Requeue requeue;
  for (const auto& [store, target] : targets) {
    std::string digest = ManifestsDigest(*cluster, store, target);
    if (stored[store] == digest) continue;
    requeue = {PodPacer::kPoll};
    if (target.has_running_backup && TRY(IsStoreOnPvc(context_.cached, {ref.ns, store}))) continue;
    // When it ends, a backup stores the manifests that it started with. So this has to be repeated.
    if (target.has_running_backup) digest += "-provisional";
    if (stored[store] == digest || !pacer_.Admit(digest, context_.clock.Now())) continue;
    TRY(Start(*cluster, target.stores, target.folder, digest));
    break;
  }
  return requeue;
}

Status ManifestsController::Start(const api::EtcdCluster& cluster, const api::BackupSpec& stores,
                                  const std::string& folder, const std::string& digest) {
  const api::EtcdCluster approved = WithApprovedSpec(cluster);
  const std::string& store = stores.store_ref.name;
  JobSpec spec =
      runner_.MakeSpec(api::ToJson(cluster), ManifestsPodName(cluster.meta.name), &approved);
  if (LacksSaveManifests(approved)) spec.image = runner_.OperatorsImage(approved);
  TRY(PreferArchiverNode(context_.cached, cluster, store, spec));
  AddTimelines(cluster, spec);
  spec.command = {backup_contract::kSaveManifestsCommand, folder};
  spec.environment[backup_contract::kManifestsVariable] =
      TRY(MakeStoredManifests(context_.cached, cluster, stores)).list;
  spec.second_store = TRY(FindManifestsCopy(context_.cached, cluster.meta.namespace_name, stores));
  spec.deadline = kManifestsDeadline;
  spec.labels[kLabelStoresManifests] = cluster.meta.name;
  spec.annotations[kLabelStoresManifests] = DumpJson(Json::object({{store, digest}}));
  const Job job = TRY(runner_.Start(spec, store));
  const auto* blocked = job.As<JobBlocked>();
  if (blocked != nullptr && blocked->cause != JobBlocked::Cause::kTerminating)
    Warn(spec.owner, store, blocked->message);
  return {};
}

Status ManifestsController::Finish(const Json& cluster, const Job& job) {
  if (job.As<JobBlocked>() != nullptr) return {};
  std::optional<std::string> failure;
  if (const auto* failed = job.As<JobFailed>()) failure = failed->message;
  if (const auto* running = job.As<JobRunning>()) {
    // The pod's own deadline does not count while it waits for a node.
    const auto created = api::ParseTime(kube::Text(job.pod, "/metadata/creationTimestamp"));
    if (created && context_.clock.WallNow() < *created + kManifestsDeadline) return {};
    failure = "pod " + kube::Name(job.pod) + " has not finished" +
              (running->problem.empty() ? "" : ": " + running->problem);
  }
  auto stored = StoredDigestsOf(cluster);
  for (const auto& [store, digest] : StoredDigestsOf(job.pod)) {
    if (failure) {
      stored.erase(store);  // the pod may have written its version all the same
      Warn(cluster, store, *failure);
    } else if (stored[store] != digest) {
      // The spec may return to the previous one, which must not wait then.
      pacer_.Forget(std::exchange(stored[store], digest));
    }
  }
  if (stored != StoredDigestsOf(cluster)) TRY(Record(cluster, stored));
  return runner_.Delete(job);
}

Status ManifestsController::Record(const Json& cluster,
                                   const std::map<std::string, std::string>& digests) {
  Json patch;
  patch["metadata"]["uid"] = kube::Uid(cluster);
  patch["metadata"]["annotations"][kLabelStoresManifests] = DumpJson(Json(digests));
  const auto done = context_.live.Patch(resources::kEtcdClusters, kube::RefOf(cluster),
                                        kube::PatchType::kMerge, patch, {});
  if (!done.ok() && !kube::IsNotFound(done.error())) return done.error();
  return {};
}

void ManifestsController::Warn(const Json& cluster, const std::string& store,
                               const std::string& cause) {
  context_.events.Record(cluster, runtime::EventType::kWarning, "ManifestsIncomplete", "Backup",
                         "the current spec could not be saved in EtcdBackupStore " + store +
                             ", so a rebuild may use an older one; retrying: " + cause);
}

}  // namespace quorate::op::controllers::backup
