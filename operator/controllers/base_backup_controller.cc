#include "controllers/base_backup_controller.h"

#include <chrono>
#include <string>

#include "api/cluster_identity.h"
#include "api/json.h"
#include "api/names.h"
#include "api/timeline.h"
#include "controllers/archive_pod.h"
#include "controllers/archive_summary.h"
#include "controllers/fleet_part.h"
#include "controllers/listing.h"
#include "controllers/needed_backups.h"
#include "controllers/phases.h"
#include "io/clock.h"
#include "kube/find_object.h"

namespace quorate::controllers {
namespace {

using kube::Json;
using runtime::Requeue;
namespace resources = kube::resources;

// Pauses end and backups expire without any object changing.
constexpr std::chrono::minutes kBaseBackupLook{1};

}  // namespace

BaseBackupController::BaseBackupController(kube::Client& live, kube::Reader& cached,
                                           io::Clock& clock, runtime::EventRecorder& events,
                                           const ArchiveAnswers& archives)
    : live_(live), cached_(cached), clock_(clock), events_(events), archives_(archives) {}

Result<Requeue> BaseBackupController::Reconcile(const kube::ObjectRef& ref) {
  const auto object = TRY(kube::FindObject(cached_, resources::kEtcdClusters, ref));
  if (!object) return Requeue{};
  const auto cluster = ReadCluster(cached_, *object);
  if (!cluster.ok()) return Requeue{};  // the cluster's own controller reports it
  if (!cluster->spec.archive && !api::BranchTimeOf(*cluster)) return Requeue{};
  const bool is_steady = Serves(*cluster) && !cluster->meta.deleted && !cluster->spec.paused &&
                         cluster->spec.replicas > 0 && !api::OrderOf(*cluster) &&
                         cluster->status.plan.operation != api::Operation::kRecover &&
                         !api::AwaitsAdoption(*cluster);
  if (!is_steady) return Requeue{kBaseBackupLook};

  BaseBackupInput input;
  input.cluster = *cluster;
  input.now = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  input.backups = TRY(ListObjects<api::EtcdBackup>(
      cached_, resources::kEtcdBackups, ref.ns,
      [&](const Json& backup) { return kube::Text(backup, "/spec/clusterRef/name") == ref.name; }));
  input.archive_lacked_base = TRY(ReadArchiverAnswer(input));
  const BaseBackupDecision decision = DecideBaseBackups(input);
  if (decision.create) TRY(Create(*object, *decision.create));
  TRY(Delete(decision.expired));
  return Requeue{kBaseBackupLook};
}

Result<std::optional<api::Time>> BaseBackupController::ReadArchiverAnswer(
    const BaseBackupInput& input) {
  const api::EtcdCluster& cluster = input.cluster;
  if (!cluster.spec.archive) return std::optional<api::Time>();
  // A list, because the cache makes a request for a single pod that it lacks.
  for (const kube::ObjectPtr& cached :
       TRY(cached_.List(resources::kPods, cluster.meta.namespace_name,
                        std::string(api::kLabelArchive) + "=" + cluster.meta.name))) {
    if (kube::ControllerUid(*cached) != cluster.meta.uid) continue;
    Json pod = *cached;
    archives_.BringUpToDate(pod);
    if (SummarizeArchive(cluster, &pod, input.backups, input.now).needs_base_backup) {
      return api::ParseTime(kube::Annotation(pod, kAnnotationArchiveAsked));
    }
  }
  return std::optional<api::Time>();
}

Status BaseBackupController::Create(const Json& cluster, const api::EtcdBackup& backup) {
  const auto made = live_.Create(resources::kEtcdBackups, api::ToJson(backup));
  if (!made.ok()) return kube::IsAlreadyExists(made.error()) ? Status() : made.error();
  events_.Record(cluster, runtime::EventType::kNormal, "BaseBackup", "Backup",
                 "created EtcdBackup " + backup.meta.name + ", because EtcdBackupStore " +
                     backup.spec.store_ref.name +
                     " has no backup from which the current data can be restored");
  return {};
}

Status BaseBackupController::Delete(const std::vector<api::EtcdBackup>& expired) {
  if (expired.empty()) return {};
  const std::string& ns = expired.front().meta.namespace_name;
  const NeededBackups needed = TRY(NeededBackups::Read(cached_, ns));
  for (const api::EtcdBackup& backup : expired) {
    if (needed.Has(backup)) continue;
    kube::DeleteOptions options;
    options.uid = backup.meta.uid;
    const auto gone = live_.Delete(resources::kEtcdBackups, {ns, backup.meta.name}, options);
    if (!gone.ok() && !kube::IsNotFound(gone.error())) return gone.error();
  }
  return {};
}

}  // namespace quorate::controllers
