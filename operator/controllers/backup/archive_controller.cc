#include "operator/controllers/backup/archive_controller.h"

#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "foundation/io/clock.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/controllers/backup/owned_pods.h"
#include "operator/controllers/backup/store_secrets.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/kube/find_object.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using kube::ObjectRef;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::chrono::seconds kArchivePollInterval{60};
// How often a report without a significant change is written to the pod.
constexpr std::chrono::minutes kArchiveWriteInterval{10};
constexpr std::chrono::seconds kArchiveFirstPoll{5};
// A lost cluster is restored to the end of its archive, so that end has to be known quickly.
constexpr std::chrono::seconds kArchiveOutagePoll{5};
constexpr std::chrono::seconds kArchiveBlockedRetry{30};
constexpr std::chrono::seconds kArchiveAfterDeletion{2};
// The minimum age at which a pod that has exited is re-created.
constexpr std::chrono::seconds kArchiveRestartPause{10};

// Why the pod failed; empty if it did not. Reaching its deadline of one day is not a failure.
std::string ArchiveFailure(const Json& pod) {
  const backup_plan::RunPod run = ReadRunPod(pod);
  const bool failed = run.phase == backup_plan::RunPodPhase::kFailed;
  if (!failed || kube::Text(pod, "/status/reason") == "DeadlineExceeded") return "";
  return backup_plan::ReportOf(run).message;
}

// The time up to which the archive is complete, according to the pod's report.
std::string EndIn(const std::string& report) {
  const Json json = ParseJson(report);
  return json.is_object()
             ? kube::Text(json, backup_contract::Pointer(backup_contract::kCompleteUntilField))
             : "";
}

std::string ArchiveSettingsOf(const Json& pod) {
  return kube::Annotation(pod, kAnnotationArchiveSettings);
}

}  // namespace

ArchiveController::ArchiveController(kube::Client& live, kube::Reader& cached, io::Clock& clock,
                                     runtime::EventRecorder& events, std::string default_repository,
                                     api::UserIds default_ids, PollArchiver poll)
    : live_(live),
      cached_(cached),
      clock_(clock),
      events_(events),
      default_repository_(std::move(default_repository)),
      default_ids_(default_ids),
      poll_(std::move(poll)) {}

Result<Requeue> ArchiveController::Reconcile(const ObjectRef& ref) {
  const auto object = cached_.Get(resources::kEtcdClusters, ref);
  if (!object.ok() && kube::IsNotFound(object.error())) {
    reports_.ForgetBlocker(ref);
    return Requeue{};  // the pod of a deleted cluster is garbage collected
  }
  if (!object.ok()) return object.error();
  const auto cluster = ReadCluster(cached_, *object);
  if (!cluster.ok()) return Requeue{};  // ClusterController reports the error
  if (!cluster->spec.archive) {
    reports_.ForgetBlocker(ref);
    return DeletePodOf(*cluster);
  }
  std::string blocker;
  const Requeue requeue = TRY(SyncPod(*cluster, blocker));
  reports_.SetBlocker(ref, blocker.empty() ? "" : "spec.archive cannot be applied: " + blocker);
  return requeue;
}

Result<Requeue> ArchiveController::SyncPod(const api::EtcdCluster& cluster, std::string& blocker) {
  const auto found = cached_.Get(resources::kPods,
                                 {cluster.meta.namespace_name, ArchivePodName(cluster.meta.name)});
  if (!found.ok() && !kube::IsNotFound(found.error())) return found.error();
  if (found.ok() && IsOrphanedPod(*found)) return Delete(*found);
  const std::optional<Json> wanted = TRY(WantedPod(cluster, found.ok(), blocker));
  const bool ours = found.ok() && kube::ControllerUid(*found) == cluster.meta.uid;
  if (wanted && found.ok() && !ours) {
    blocker = "pod " + kube::Name(*found) +
              " already exists and does not belong to this cluster; delete it";
  }
  if (!blocker.empty()) {
    events_.Record(api::ToJson(cluster), EventType::kWarning, kArchiveBlocked, "Archive", blocker);
    return Requeue{kArchiveBlockedRetry};  // a running pod is left alone
  }
  if (!wanted) return ours ? Delete(*found) : Requeue{};
  if (!found.ok()) return Create(cluster, *wanted, blocker);
  if (kube::IsDeleting(*found)) return Requeue{kArchiveAfterDeletion};
  if (ReadRunPod(*found).ended()) {
    const auto created = kube::ParseTime(kube::Text(*found, "/metadata/creationTimestamp"));
    const auto age = created ? clock_.WallNow() - *created : kArchiveRestartPause;
    if (age < kArchiveRestartPause) {
      return Requeue{std::chrono::ceil<std::chrono::milliseconds>(kArchiveRestartPause - age)};
    }
    if (const std::string why = ArchiveFailure(*found); !why.empty()) {
      events_.Record(api::ToJson(cluster), EventType::kWarning, "ArchiveFailed", "Archive",
                     "the archive pod failed and will be re-created: " + why);
    }
    return Delete(*found);
  }
  // Without members the pod would not be re-created; see WantedPod().
  const bool replaceable = cluster.status.plan.operation != api::Operation::kBootstrap;
  if (replaceable && ArchiveSettingsOf(*found) != ArchiveSettingsOf(*wanted)) return Delete(*found);
  const bool available = status::IsTrue(cluster.status.conditions, "Available");
  return Poll(*found, available ? kArchivePollInterval : kArchiveOutagePoll);
}

// Most clusters have no archive, and this runs on each of their changes. A list is served from the
// cache alone, whereas a Get of an uncached pod makes a request.
Result<Requeue> ArchiveController::DeletePodOf(const api::EtcdCluster& cluster) {
  const auto pods = TRY(cached_.List(resources::kPods, cluster.meta.namespace_name,
                                     std::string(api::kLabelArchive) + "=" + cluster.meta.name));
  for (const kube::ObjectPtr& pod : pods) {
    if (kube::ControllerUid(*pod) == cluster.meta.uid || IsOrphanedPod(*pod)) return Delete(*pod);
  }
  return Requeue{};
}

Result<std::optional<Json>> ArchiveController::WantedPod(const api::EtcdCluster& cluster,
                                                         bool exists, std::string& missing) {
  // A cluster that has lost all members briefly looks as if it were bootstrapping. Its pod is kept,
  // because only the pod knows where the archive ends.
  const bool bootstrapping = !exists && cluster.status.plan.operation == api::Operation::kBootstrap;
  const bool runs = !cluster.meta.deleted && cluster.spec.replicas > 0 &&
                    !cluster.status.cluster_id.empty() && !bootstrapping;
  if (!runs) return std::optional<Json>();
  const std::string& name = cluster.spec.archive->store_ref.name;
  const auto object =
      cached_.Get(resources::kEtcdBackupStores, {cluster.meta.namespace_name, name});
  if (!object.ok() && !kube::IsNotFound(object.error())) return object.error();
  if (!object.ok()) {
    missing = "EtcdBackupStore " + name + " does not exist; create it";
    return std::optional<Json>();
  }
  const auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
  const auto violations = api::Validate(store);
  if (!violations.empty()) {
    missing = "EtcdBackupStore " + name + ": " + api::Describe(violations);
    return std::optional<Json>();
  }
  if (!exists) missing = TRY(FindSecretProblem(live_, store));
  if (!missing.empty()) return std::optional<Json>();
  const auto copy = TRY(FindSecondStore(cluster, store));
  return std::optional<Json>(MakeArchivePod(cluster, store, copy ? &*copy : nullptr,
                                            api::ToolsImageOf(cluster.spec, default_repository_),
                                            PlacementOf(cluster, default_ids_)));
}

Result<std::optional<api::EtcdBackupStore>> ArchiveController::FindSecondStore(
    const api::EtcdCluster& cluster, const api::EtcdBackupStore& first) {
  const auto& ref = cluster.spec.archive->copy_store_ref;
  if (!ref) return std::optional<api::EtcdBackupStore>();
  const auto object = TRY(kube::FindObject(cached_, resources::kEtcdBackupStores,
                                           {cluster.meta.namespace_name, ref->name}));
  std::string obstacle = "EtcdBackupStore " + ref->name + " does not exist; create it";
  if (object) {
    auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
    const auto violations = api::Validate(store);
    obstacle = violations.empty()
                   ? TRY(act::FindObstacle(first, store, cached_))
                   : "EtcdBackupStore " + ref->name + ": " + api::Describe(violations);
    if (obstacle.empty()) return std::optional<api::EtcdBackupStore>(std::move(store));
  }
  events_.Record(api::ToJson(cluster), EventType::kWarning, "ArchiveNotCopied", "Archive",
                 "the archive continues without a copy: " + obstacle);
  return std::optional<api::EtcdBackupStore>();
}

Result<Requeue> ArchiveController::Create(const api::EtcdCluster& cluster, const Json& pod,
                                          std::string& blocker) {
  const auto created = live_.Create(resources::kPods, pod);
  if (created.ok()) return Requeue{kArchiveFirstPoll};
  if (kube::IsAlreadyExists(created.error()))
    return Requeue{kArchiveAfterDeletion};  // not in the cache yet
  const kube::Reason reason = kube::ReasonOf(created.error());
  if (reason != kube::Reason::kForbidden && reason != kube::Reason::kInvalid)
    return created.error();
  blocker = "the API server rejected the archive pod: " + created.error().message;
  events_.Record(api::ToJson(cluster), EventType::kWarning, "PodRefused", "Archive", blocker);
  return Requeue{kArchiveBlockedRetry};
}

Result<Requeue> ArchiveController::Delete(const Json& pod) {
  if (!kube::IsDeleting(pod)) TRY(DeletePod(live_, pod));
  return Requeue{kArchiveAfterDeletion};
}

Result<Requeue> ArchiveController::Poll(const Json& pod, std::chrono::seconds interval) {
  const std::string address = kube::Text(pod, "/status/podIP");
  if (!poll_ || address.empty() || ReadRunPod(pod).phase != backup_plan::RunPodPhase::kRunning) {
    return Requeue{kArchiveFirstPoll};
  }
  Json known = pod;
  reports_.ApplyNewest(known);
  const auto now = clock_.WallNow();
  const auto polled = kube::ParseTime(kube::Annotation(known, kAnnotationArchiveAsked));
  if (polled && *polled <= now && now - *polled < interval) {
    return Requeue{std::chrono::ceil<std::chrono::milliseconds>(*polled + interval - now)};
  }
  const std::string report = poll_(address);
  // It may not be listening yet. The time of the last report shows how stale that report is.
  if (report.empty()) return Requeue{polled ? interval : kArchiveFirstPoll};
  reports_.Record(kube::Uid(pod), report, now);
  const std::string before = kube::Annotation(pod, kAnnotationArchive);
  if (interval == kArchiveOutagePoll) {
    if (EndIn(report) == EndIn(before)) return Requeue{interval};
  } else {
    const auto written = kube::ParseTime(kube::Annotation(pod, kAnnotationArchiveAsked));
    const bool recent = written && *written <= now && now - *written < kArchiveWriteInterval;
    if (recent && !IsSignificantChange(before, report)) return Requeue{interval};
  }
  Json patch;
  patch["metadata"]["uid"] = kube::Uid(pod);
  patch["metadata"]["annotations"] = {{kAnnotationArchive, report},
                                      {kAnnotationArchiveAsked, kube::FormatTime(now)}};
  const auto done =
      live_.Patch(resources::kPods, kube::RefOf(pod), kube::PatchType::kMerge, patch, {});
  if (!done.ok() && !kube::IsNotFound(done.error())) return done.error();
  return Requeue{interval};
}

}  // namespace quorate::op::controllers::backup
