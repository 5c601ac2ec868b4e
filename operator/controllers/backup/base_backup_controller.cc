#include "operator/controllers/backup/base_backup_controller.h"

#include <algorithm>
#include <chrono>
#include <string>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "foundation/io/clock.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/archive_summary.h"
#include "operator/controllers/backup/backup_expiry.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/needed_backups.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/listing.h"
#include "operator/controllers/phases.h"
#include "operator/kube/find_object.h"
#include "operator/model/account_record.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using runtime::Requeue;
namespace resources = kube::resources;

// Pauses end and backups expire without any object changing.
constexpr std::chrono::minutes kBaseBackupPollInterval{1};
// In one namespace, whose clusters may all use the store that has changed.
constexpr std::ptrdiff_t kParallelBaseBackupsMax = 8;

// Most clusters have no archive and have never branched. Only their base backups and their newest
// backup matter, so the others are not parsed.
Result<std::vector<api::EtcdBackup>> ListRelevantBackups(kube::Reader& cached,
                                                         const api::EtcdCluster& cluster) {
  const std::string& ns = cluster.meta.namespace_name;
  if (cluster.spec.archive || model::BranchTimeOf(cluster)) {
    return ListOfCluster<api::EtcdBackup>(cached, resources::kEtcdBackups, ns, cluster.meta.name);
  }
  const std::string& newest = cluster.status.backup.last_successful_name;
  std::vector<api::EtcdBackup> backups;
  if (newest.empty()) return backups;
  const auto object = TRY(kube::FindObject(cached, resources::kEtcdBackups, {ns, newest}));
  if (object) backups.push_back(TRY(api::FromJson<api::EtcdBackup>(*object)));
  const std::string selector = std::string(model::kLabelBaseBackup) + "=" + cluster.meta.name;
  for (const kube::ObjectPtr& base : TRY(cached.List(resources::kEtcdBackups, ns, selector))) {
    if (kube::Name(*base) != newest) backups.push_back(TRY(api::FromJson<api::EtcdBackup>(*base)));
  }
  return backups;
}

Result<bool> HasRoomForBaseBackup(kube::Reader& cached, const std::string& ns) {
  const auto bases = TRY(cached.List(resources::kEtcdBackups, ns, model::kLabelBaseBackup));
  return std::ranges::count_if(bases, [](const kube::ObjectPtr& base) {
           return kube::Text(*base, "/status/completionTime").empty();
         }) < kParallelBaseBackupsMax;
}

}  // namespace

Result<Requeue> BaseBackupController::Reconcile(const kube::ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(context_.cached, resources::kEtcdClusters, ref));
  if (!object) return Requeue{};
  const auto cluster = ReadCluster(context_.cached, *object);
  if (!cluster.ok()) return Requeue{};  // the cluster's own controller reports it
  const bool has_backups = !cluster->status.backup.last_successful_name.empty();
  if (!has_backups && !cluster->spec.archive && !model::BranchTimeOf(*cluster)) return Requeue{};
  const bool is_steady = IsServing(*cluster) && !cluster->meta.deleted && !cluster->spec.paused &&
                         cluster->spec.replicas > 0 && !model::HistoryOf(*cluster).order &&
                         cluster->status.plan.operation != api::Operation::kRecover &&
                         !api::AwaitsAdoption(*cluster);
  if (!is_steady || model::MayHaveDeletedAccounts(*cluster))
    return Requeue{kBaseBackupPollInterval};

  BaseBackupInput input;
  input.cluster = *cluster;
  input.now = context_.Now();
  input.backups = TRY(ListRelevantBackups(context_.cached, *cluster));
  input.schedules = TRY(ListSchedulesOf(context_.cached, *cluster));
  const auto is_used = [&](const Json& store) {
    const api::LocalRef named{kube::Name(store)};
    const auto names_it = [&](const auto& user) {
      return user.spec.store_ref == named || user.spec.copy_store_ref == named;
    };
    const auto& bootstrap = cluster->spec.bootstrap;
    return (bootstrap && bootstrap->restore && bootstrap->restore->store_ref == named) ||
           (cluster->spec.archive && cluster->spec.archive->copy_store_ref == named) ||
           std::ranges::any_of(input.backups, names_it) ||
           std::ranges::any_of(input.schedules, names_it);
  };
  input.stores = TRY(ListObjects<api::EtcdBackupStore>(
      context_.cached, resources::kEtcdBackupStores, ref.ns, is_used));
  TRY(ReadArchiverReport(input));
  const BaseBackupDecision decision = DecideBaseBackups(input);
  const bool may_start = !decision.can_wait || TRY(HasRoomForBaseBackup(context_.cached, ref.ns));
  std::string refusal;
  if (decision.create && may_start) refusal = TRY(Create(*object, decision));
  if (cluster->spec.archive) archives_.SetBaseBackupBlocker(ref, refusal);
  TRY(Delete(decision.expired));
  return Requeue{kBaseBackupPollInterval};
}

Status BaseBackupController::ReadArchiverReport(BaseBackupInput& input) {
  const api::EtcdCluster& cluster = input.cluster;
  if (!cluster.spec.archive) return {};
  // A list is served from the cache alone, whereas a Get of an uncached pod makes a request.
  for (const kube::ObjectPtr& cached :
       TRY(context_.cached.List(resources::kPods, cluster.meta.namespace_name,
                                std::string(api::kLabelArchive) + "=" + cluster.meta.name))) {
    if (kube::ControllerUid(*cached) != cluster.meta.uid) continue;
    Json pod = *cached;
    archives_.ApplyNewest(pod);
    input.archive_first_revision =
        kube::Number(ParseJson(kube::Annotation(pod, kAnnotationArchive)),
                     backup_contract::Pointer(backup_contract::kFirstRevisionField));
    // Without a report, only a backup that is taken while the archiver runs is sure to be a base.
    if (const auto since = UnreachedSince(pod, input.now)) {
      input.archive_lacked_base = since;
    } else if (SummarizeArchive(cluster, &pod, input.backups, input.now).needs_base_backup) {
      input.archive_lacked_base = api::ParseTime(kube::Annotation(pod, kAnnotationArchiveAsked));
    }
  }
  return {};
}

Result<std::string> BaseBackupController::Create(const Json& cluster,
                                                 const BaseBackupDecision& decision) {
  const api::EtcdBackup& backup = *decision.create;
  const auto created = context_.live.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!created.ok()) {
    const kube::Reason reason = kube::ReasonOf(created.error());
    if (reason == kube::Reason::kAlreadyExists) return std::string();
    if (reason != kube::Reason::kForbidden && reason != kube::Reason::kInvalid)
      return created.error();
    std::string refusal = "the API server rejected the base backup: " + created.error().message;
    context_.events.Record(cluster, runtime::EventType::kWarning, "BackupFailed", "Backup",
                           refusal);
    return refusal;
  }
  const api::LocalRef& store =
      decision.is_for_copy ? backup.spec.copy_store_ref.value() : backup.spec.store_ref;
  const std::string why = decision.is_renewal
                              ? "the archive has changes that are older than spec.archive.keepFor"
                              : "EtcdBackupStore " + store.name +
                                    " has no backup from which the current data can be restored";
  context_.events.Record(cluster, runtime::EventType::kNormal, "BaseBackup", "Backup",
                         "created EtcdBackup " + backup.meta.name + ", because " + why);
  return std::string();
}

Status BaseBackupController::Delete(const std::vector<api::EtcdBackup>& expired) {
  if (expired.empty()) return {};
  const std::string& ns = expired.front().meta.namespace_name;
  const NeededBackups needed = TRY(NeededBackups::Read(context_.cached, ns));
  for (const api::EtcdBackup& backup : expired) {
    if (!needed.Has(backup)) TRY(ExpireBackup(context_.live, backup));
  }
  return {};
}

}  // namespace quorate::op::controllers::backup
