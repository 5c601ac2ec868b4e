#include "operator/controllers/backup/archive_controller.h"

#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "foundation/io/clock.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/validate.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/archive_pod.h"
#include "operator/controllers/backup/store_secrets.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/kube/find_object.h"
#include "operator/model/history.h"
#include "operator/model/origin.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using kube::ObjectRef;
using runtime::EventType;
using runtime::Requeue;
namespace resources = kube::resources;

constexpr std::chrono::seconds kArchivePollInterval{20};
// How often a report without a significant change is written to the pod.
constexpr std::chrono::minutes kArchiveWriteInterval{10};
constexpr std::chrono::seconds kArchiveFirstPoll{5};
// Until the status has a recovery window, for which a user may be waiting.
constexpr std::chrono::seconds kArchiveStartPoll{10};
// A lost cluster is restored to the end of its archive, so that end has to be known quickly.
constexpr std::chrono::seconds kArchiveOutagePoll{5};
constexpr std::chrono::seconds kArchiveBlockedRetry{30};
constexpr std::chrono::seconds kArchiveAfterDeletion{2};
// The minimum age at which a pod that has exited is re-created.
constexpr std::chrono::seconds kArchiveRestartPause{10};

// The time up to which the archive is complete, according to the pod's report.
std::string EndIn(const std::string& report) {
  const Json json = ParseJson(report);
  return json.is_object()
             ? kube::Text(json, backup_contract::Pointer(backup_contract::kCompleteUntilField))
             : "";
}

Result<bool> HasMemberPods(kube::Reader& cached, const api::EtcdCluster& cluster) {
  const std::string selector = std::string(api::kLabelCluster) + "=" + cluster.meta.name;
  return !TRY(cached.List(resources::kPods, cluster.meta.namespace_name, selector)).empty();
}

std::string ArchiveSettingsOf(const Json& pod) {
  return kube::Annotation(pod, kAnnotationArchiveSettings);
}

}  // namespace

Result<Requeue> ArchiveController::Reconcile(const ObjectRef& ref) {
  const auto object = context_.cached.Get(resources::kEtcdClusters, ref);
  if (!object.ok() && kube::IsNotFound(object.error())) {
    reports_.Forget(ref);
    return Requeue{};  // the pod of a deleted cluster is garbage collected
  }
  if (!object.ok()) return object.error();
  const auto cluster = ReadCluster(context_.cached, *object);
  if (!cluster.ok()) return Requeue{};  // ClusterController reports the error
  if (!cluster->spec.archive) {
    reports_.Forget(ref);
    // Most clusters have no archive, and this runs on each of their changes.
    return Delete(TRY(runner_.FindCached(cluster->meta, ArchivePodName(ref.name),
                                         std::string(api::kLabelArchive) + "=" + ref.name)));
  }
  std::string blocker;
  const Requeue requeue = TRY(SyncPod(*cluster, blocker));
  reports_.SetBlocker(ref, blocker.empty() ? "" : "spec.archive cannot be applied: " + blocker);
  return requeue;
}

Result<Requeue> ArchiveController::SyncPod(const api::EtcdCluster& cluster, std::string& blocker) {
  const Job job = TRY(runner_.FindCached(cluster.meta, ArchivePodName(cluster.meta.name)));
  const std::optional<Json> wanted = TRY(WantedPod(cluster, job.exists(), blocker));
  if (!blocker.empty()) {
    context_.events.Record(api::ToJson(cluster), EventType::kWarning, kArchiveBlocked, "Archive",
                           blocker);
    return Requeue{kArchiveBlockedRetry};  // a running pod is left alone
  }
  // The members of a cluster that is being deleted or hibernated accept writes until they stop.
  const bool is_stopping = cluster.meta.deleted || cluster.spec.replicas == 0;
  if (is_stopping && job.As<JobRunning>() != nullptr &&
      TRY(HasMemberPods(context_.cached, cluster)))
    return Requeue{kArchiveAfterDeletion};
  if (!wanted) return Delete(job);
  if (!job.exists()) return Create(cluster, *wanted, blocker);
  if (job.As<JobBlocked>() != nullptr) return Requeue{kArchiveAfterDeletion};
  const auto* running = job.As<JobRunning>();
  if (running == nullptr) {
    const auto created = kube::ParseTime(kube::Text(job.pod, "/metadata/creationTimestamp"));
    const auto age = created ? context_.clock.WallNow() - *created : kArchiveRestartPause;
    if (age < kArchiveRestartPause) {
      return Requeue{std::chrono::ceil<std::chrono::milliseconds>(kArchiveRestartPause - age)};
    }
    // Reaching its deadline of one day is not a failure.
    const auto* failed = job.As<JobFailed>();
    if (failed != nullptr && kube::Text(job.pod, "/status/reason") != "DeadlineExceeded") {
      context_.events.Record(api::ToJson(cluster), EventType::kWarning, "ArchiveFailed", "Archive",
                             "the archive pod failed and will be re-created: " + failed->message);
    }
    return Delete(job);
  }
  // Without members the pod would not be re-created; see WantedPod().
  const bool replaceable = cluster.status.plan.operation != api::Operation::kBootstrap;
  if (replaceable && ArchiveSettingsOf(job.pod) != ArchiveSettingsOf(*wanted)) return Delete(job);
  if (!running->started) return Requeue{kArchiveFirstPoll};
  if (!status::IsTrue(cluster.status.conditions, "Available"))
    return Poll(job.pod, kArchiveOutagePoll);
  const bool has_window = cluster.status.backup.first_recoverable_time.has_value();
  return Poll(job.pod, has_window ? kArchivePollInterval : kArchiveStartPoll);
}

Result<std::optional<Json>> ArchiveController::WantedPod(const api::EtcdCluster& cluster,
                                                         bool exists, std::string& missing) {
  // A cluster that has lost all members briefly looks as if it were bootstrapping. Its pod is kept,
  // because only the pod knows where the archive ends.
  const model::History history = model::HistoryOf(cluster);
  // A new pod needs the complete origin and fork.
  const bool bootstrapping =
      !exists && (cluster.status.plan.operation == api::Operation::kBootstrap ||
                  api::AwaitsAdoption(cluster) || model::HoldsClients(history));
  // Closed members wait for the archive to catch up.
  const auto& closing = history.position.closing;
  const bool is_awaited = closing && !closing->stored.has_value() &&
                          status::IsTrue(cluster.status.conditions, "Available");
  const bool runs = ((!cluster.meta.deleted && cluster.spec.replicas > 0) || is_awaited) &&
                    !cluster.status.cluster_id.empty() && !bootstrapping;
  if (!runs) return std::optional<Json>();
  const std::string& name = cluster.spec.archive->store_ref.name;
  const auto object =
      context_.cached.Get(resources::kEtcdBackupStores, {cluster.meta.namespace_name, name});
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
  if (!exists) missing = TRY(FindSecretProblem(context_.live, store));
  if (!missing.empty()) return std::optional<Json>();
  const auto copy = TRY(FindSecondStore(cluster, store));
  return std::optional<Json>(MakeArchivePod(
      cluster, store, copy ? &*copy : nullptr,
      runner_.MakeSpec(api::ToJson(cluster), ArchivePodName(cluster.meta.name), &cluster)));
}

Result<std::optional<api::EtcdBackupStore>> ArchiveController::FindSecondStore(
    const api::EtcdCluster& cluster, const api::EtcdBackupStore& first) {
  const auto& ref = cluster.spec.archive->copy_store_ref;
  if (!ref) return std::optional<api::EtcdBackupStore>();
  const auto object = TRY(kube::FindObject(context_.cached, resources::kEtcdBackupStores,
                                           {cluster.meta.namespace_name, ref->name}));
  std::string obstacle = "EtcdBackupStore " + ref->name + " does not exist; create it";
  if (object) {
    auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
    const auto violations = api::Validate(store);
    obstacle = violations.empty()
                   ? TRY(act::FindObstacle(first, store, context_.cached))
                   : "EtcdBackupStore " + ref->name + ": " + api::Describe(violations);
    if (obstacle.empty()) return std::optional<api::EtcdBackupStore>(std::move(store));
  }
  context_.events.Record(api::ToJson(cluster), EventType::kWarning, "ArchiveNotCopied", "Archive",
                         "the archive continues without a copy: " + obstacle);
  return std::optional<api::EtcdBackupStore>();
}

Result<Requeue> ArchiveController::Create(const api::EtcdCluster& cluster, const Json& pod,
                                          std::string& blocker) {
  const Json owner = api::ToJson(cluster);
  const Job job = TRY(runner_.StartPod(owner, pod));
  const auto* blocked = job.As<JobBlocked>();
  if (blocked == nullptr) return Requeue{kArchiveFirstPoll};
  if (blocked->cause == JobBlocked::Cause::kTerminating) return Requeue{kArchiveAfterDeletion};
  blocker = blocked->message;
  if (blocked->cause == JobBlocked::Cause::kNameTaken)
    context_.events.Record(owner, EventType::kWarning, kArchiveBlocked, "Archive", blocker);
  return Requeue{kArchiveBlockedRetry};
}

Result<Requeue> ArchiveController::Delete(const Job& job) {
  TRY(runner_.Delete(job));
  return job.exists() ? Requeue{kArchiveAfterDeletion} : Requeue{};
}

Result<Requeue> ArchiveController::Poll(const Json& pod, std::chrono::seconds interval) {
  const std::string address = kube::Text(pod, "/status/podIP");
  if (!poll_ || address.empty()) return Requeue{kArchiveFirstPoll};
  Json known = pod;
  reports_.ApplyNewest(known);
  const auto now = context_.clock.WallNow();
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
      context_.live.Patch(resources::kPods, kube::RefOf(pod), kube::PatchType::kMerge, patch, {});
  if (!done.ok() && !kube::IsNotFound(done.error())) return done.error();
  return Requeue{interval};
}

}  // namespace quorate::op::controllers::backup
