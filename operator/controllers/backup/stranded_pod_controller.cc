#include "operator/controllers/backup/stranded_pod_controller.h"

#include <chrono>
#include <optional>
#include <string>

#include "operator/api/names.h"
#include "operator/cluster/observe/facts.h"
#include "operator/controllers/backup/job_pod.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using runtime::Requeue;
namespace resources = kube::resources;

// A pod that tolerates every taint may be scheduled to the failed node again.
constexpr std::chrono::seconds kStrandedAgeMin{30};
// For the pod's termination, and for the clock of its node.
constexpr std::chrono::minutes kAfterPodDeadline{2};

const Json* FindOwner(const Json& pod) {
  const Json* owners = kube::Find(pod, "/metadata/ownerReferences");
  if (owners == nullptr) return nullptr;
  for (const Json& owner : *owners) {
    if (kube::Flag(owner, "/controller")) return &owner;
  }
  return nullptr;
}

bool WritesKeys(const Json& pod) {
  const Json* owner = FindOwner(pod);
  return !kube::Label(pod, kLabelNamesKeys).empty() && owner != nullptr &&
         kube::Text(*owner, "/kind") == resources::kEtcdRestores.kind;
}

// Returns nullopt if the pod is to stay.
std::optional<api::Time> FindRemovalTime(const Json& pod, const Json& node) {
  const std::optional<api::Time> silent_since = observe::NodeSilentSince(node);
  if (!silent_since && observe::NodeProblem(node).empty()) return std::nullopt;
  const JobState job = ReadJob(pod);
  const bool is_running = std::holds_alternative<JobRunning>(job);
  // The owner of a pod that has ended still needs its report. A kubelet that responds may recover,
  // and Kubernetes evicts its pods if it does not.
  if (!kube::IsDeleting(pod) && (!is_running || !silent_since)) return std::nullopt;
  const auto created = api::ParseTime(kube::Text(pod, "/metadata/creationTimestamp"));
  if (!created) return std::nullopt;
  if (!is_running || !WritesKeys(pod)) return *created + kStrandedAgeMin;
  const auto started = api::ParseTime(kube::Text(pod, "/status/startTime"));
  return started.value_or(silent_since.value_or(*created)) + kAfterPodDeadline +
         std::chrono::seconds(kube::Number(pod, "/spec/activeDeadlineSeconds"));
}

void ReportRemoval(runtime::EventRecorder& events, const Json& pod) {
  const Json* owner = FindOwner(pod);
  if (owner == nullptr) return;
  const Json object = {{"apiVersion", kube::Text(*owner, "/apiVersion")},
                       {"kind", kube::Text(*owner, "/kind")},
                       {"metadata",
                        {{"namespace", kube::Namespace(pod)},
                         {"name", kube::Text(*owner, "/name")},
                         {"uid", kube::Text(*owner, "/uid")}}}};
  events.Record(object, runtime::EventType::kWarning, "NodeLost", "DeletePod",
                "pod " + kube::Name(pod) + " was removed, because its node " +
                    kube::Text(pod, "/spec/nodeName") + " has failed");
}

}  // namespace

bool IsStrandedPod(kube::Reader& cached, const Json& pod) {
  const std::string component = kube::Label(pod, api::kLabelComponent);
  const std::string name = kube::Text(pod, "/spec/nodeName");
  if ((component != "backup" && component != "archive") || name.empty() ||
      kube::Annotation(pod, api::kAnnotationStart) == "restore")
    return false;
  const auto node = cached.Get(resources::kNodes, {"", name});
  return node.ok() && (observe::NodeSilentSince(*node) || !observe::NodeProblem(*node).empty());
}

Result<Requeue> StrandedPodController::Reconcile(const kube::ObjectRef& ref) {
  // The cache has neither the pod's deadline nor its start time.
  const auto pod = TRY(kube::FindObject(context_.live, resources::kPods, ref));
  if (!pod || !IsStrandedPod(context_.cached, *pod)) return Requeue{};
  const auto node = TRY(kube::FindObject(context_.cached, resources::kNodes,
                                         {"", kube::Text(*pod, "/spec/nodeName")}));
  const std::optional<api::Time> due = node ? FindRemovalTime(*pod, *node) : std::nullopt;
  if (!due) return Requeue{};
  if (*due > context_.Now()) return Requeue{*due - context_.Now()};
  // Only another controller's finalizer keeps a pod that has no grace period left.
  if (kube::IsDeleting(*pod) && kube::Number(*pod, "/metadata/deletionGracePeriodSeconds") == 0)
    return Requeue{};
  const auto done = context_.live.Delete(resources::kPods, ref,
                                         {.uid = kube::Uid(*pod),
                                          .resource_version = kube::ResourceVersion(*pod),
                                          .grace_seconds = 0});
  if (!done.ok() && kube::IsNotFound(done.error())) return Requeue{};
  if (!done.ok()) return done.error();
  ReportRemoval(context_.events, *pod);
  return Requeue{};
}

}  // namespace quorate::op::controllers::backup
