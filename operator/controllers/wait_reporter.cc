#include "operator/controllers/wait_reporter.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>

#include "operator/api/names.h"
#include "operator/kube/find_object.h"
#include "operator/model/backup_tracking.h"

namespace quorate::op::controllers {
namespace {

using kube::Json;
using Wait = std::optional<std::string>;
namespace resources = kube::resources;

// Whether a task waits depends on other objects too.
constexpr std::chrono::minutes kWaitRecheck{1};

Json ConditionOf(const Json& object, std::string_view type) {
  for (const Json& condition : object.value("/status/conditions"_json_pointer, Json::array())) {
    if (kube::Text(condition, "/type") == type) return condition;
  }
  return Json::object();
}

Wait UnlessReason(const Json& condition, std::initializer_list<std::string_view> exempt) {
  std::string reason = kube::Text(condition, "/reason");
  const bool waits =
      kube::Text(condition, "/status") == "False" && std::ranges::count(exempt, reason) == 0;
  return waits ? Wait(std::move(reason)) : std::nullopt;
}

// The cluster's gate holds it, or another task goes first.
bool IsQueued(kube::Reader& cached, const Json& task) {
  const std::string ns = kube::Namespace(task);
  const std::string name = kube::Text(task, "/spec/clusterRef/name");
  const auto cluster = cached.Get(resources::kEtcdClusters, {ns, name});
  if (!cluster.ok()) return false;
  for (const Json& entry : cluster->value("/status/update/tasks"_json_pointer, Json::array())) {
    if (kube::Text(entry, "/name") == kube::Name(task) && !kube::Flag(entry, "/admitted"))
      return true;
  }
  const auto tasks = cached.ListByField(resources::kEtcdTasks, ns, "/spec/clusterRef/name", name);
  return tasks.ok() && std::ranges::any_of(*tasks, [](const kube::ObjectPtr& other) {
           return kube::Text(*other, "/status/phase") == "Running";
         });
}

// An EtcdBackup, an EtcdRestore or an EtcdTask. Once it runs, its deadline or its pod reports it.
Wait FindWaitOfRun(kube::Reader& cached, const kube::Resource& resource, const Json& object) {
  const std::string phase = kube::Text(object, "/status/phase");
  if (phase == "AwaitingApproval") return "Approval";
  if (phase != "Pending" || kube::Text(ConditionOf(object, "Verified"), "/reason") == "Trying" ||
      (resource == resources::kEtcdTasks && IsQueued(cached, object)))
    return std::nullopt;
  return "Pending";
}

Wait FindWaitOfSchedule(const Json& schedule) {
  if (kube::Flag(schedule, "/spec/suspend")) return std::nullopt;
  return UnlessReason(ConditionOf(schedule, "Healthy"),
                      {"RunWaits", "VerificationFailed", "NoClusters"});
}

Wait FindWaitOfPod(const Json& pod) {
  const std::string component = kube::Label(pod, api::kLabelComponent);
  if (component != "backup" && component != "archive") return std::nullopt;
  if (kube::IsDeleting(pod)) return "Deleting";
  if (!kube::Label(pod, model::kTrackedBackups).empty()) return std::nullopt;  // it can be late
  return kube::Text(pod, "/status/phase") == "Pending" ? Wait("Pending") : std::nullopt;
}

}  // namespace

Wait FindObjectWait(kube::Reader& cached, const kube::Resource& resource, const Json& object) {
  if (resource == resources::kPods) return FindWaitOfPod(object);
  const bool runs_once = resource == resources::kEtcdBackups ||
                         resource == resources::kEtcdRestores || resource == resources::kEtcdTasks;
  if (kube::IsDeleting(object)) return "Deleting";
  if (runs_once) return FindWaitOfRun(cached, resource, object);
  if (resource == resources::kEtcdBackupSchedules) return FindWaitOfSchedule(object);
  return UnlessReason(ConditionOf(object, "Ready"),
                      {"ClusterNotAvailable", "Paused", "Updating", "UpdatesHeld",
                       "ClustersNotReady", "DefaultsNotTaken"});
}

kube::ObjectRef WaitReporter::KeyOf(const kube::Resource& resource, const Json& object) {
  return {kube::Namespace(object), std::string(resource.kind) + "/" + kube::Name(object)};
}

Result<runtime::Requeue> WaitReporter::Reconcile(const kube::ObjectRef& key) {
  const std::string kind = key.name.substr(0, key.name.find('/'));
  const std::string name = key.name.substr(kind.size() + 1);
  const kube::Resource& resource = *std::ranges::find(kWaitingKinds, kind, &kube::Resource::kind);
  // A Get of a pod that is gone would make a request, because the cache has only some pods.
  std::optional<Json> object;
  if (resource == resources::kPods) {
    for (const auto& pod : TRY(cached_.ListByField(resource, key.ns, "/metadata/name", name)))
      object.emplace(*pod);
  } else {
    object = TRY(kube::FindObject(cached_, resource, {key.ns, name}));
  }
  metrics_.Waiting(kind, key.ns, name,
                   object ? FindObjectWait(cached_, resource, *object) : std::nullopt);
  const bool may_change = object && resource == resources::kEtcdTasks &&
                          kube::Text(*object, "/status/phase") == "Pending";
  return may_change ? runtime::Requeue{kWaitRecheck} : runtime::Requeue{};
}

}  // namespace quorate::op::controllers
