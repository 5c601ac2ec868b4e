#include "operator/controllers/backup/stranded_pod_controller.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include "operator/api/names.h"
#include "operator/cluster/observe/facts.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/kube/api_error.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
using runtime::Requeue;
namespace resources = kube::resources;

// A pod that tolerates every taint may be scheduled to the failed node again.
constexpr std::chrono::seconds kStrandedAgeMin{30};
// For the pod's termination, and for the clock of its node.
constexpr std::chrono::minutes kAfterPodDeadline{2};
constexpr std::chrono::seconds kWithoutReadyNodeRetry{30};

const Json* FindOwner(const Json& pod) {
  const Json* owners = kube::Find(pod, "/metadata/ownerReferences");
  if (owners == nullptr) return nullptr;
  for (const Json& owner : *owners) {
    if (kube::Flag(owner, "/controller")) return &owner;
  }
  return nullptr;
}

bool HasFailed(const Json& node) {
  return observe::NodeSilentSince(node) || !observe::NodeProblem(node).empty();
}

// Kubernetes marks the pods of a silent node so, and leaves the state of their containers alone.
bool HasTurnedUnready(const Json& pod) {
  const Json* container = JobContainerStatus(pod);
  const Json* conditions = kube::Find(pod, "/status/conditions");
  if (container == nullptr || conditions == nullptr) return false;
  const auto started = api::ParseTime(kube::Text(*container, "/state/running/startedAt"));
  return started && std::ranges::any_of(*conditions, [&](const Json& one) {
           return kube::Text(one, "/type") == "Ready" && kube::Text(one, "/status") == "False" &&
                  api::ParseTime(kube::Text(one, "/lastTransitionTime")) > started;
         });
}

bool WritesKeys(const Json& pod) {
  const Json* owner = FindOwner(pod);
  return kube::Name(pod).ends_with(kPutBackPodSuffix) && owner != nullptr &&
         kube::Text(*owner, "/kind") == resources::kEtcdRestores.kind;
}

// Returns nullopt if the pod is to stay.
std::optional<api::Time> FindRemovalTime(const Json& pod, const Json& node) {
  const std::optional<api::Time> silent_since = observe::NodeSilentSince(node);
  if (!HasFailed(node)) return std::nullopt;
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

// If no node is ready, the control plane is more likely to be cut off, and the pod has nowhere to
// go.
Result<bool> HasReadyNode(kube::Reader& cached) {
  const auto nodes = TRY(cached.List(resources::kNodes, "", ""));
  return std::ranges::any_of(nodes, [](const kube::ObjectPtr& node) { return !HasFailed(*node); });
}

// Kubernetes would detach such a volume by force, while the old pod may still be writing to it.
Result<std::optional<std::string>> FindSingleNodeClaim(kube::Reader& live, const Json& pod) {
  for (const Json& volume : pod.value("/spec/volumes"_json_pointer, Json::array())) {
    const std::string name = kube::Text(volume, "/persistentVolumeClaim/claimName");
    if (name.empty()) continue;
    const auto claim = TRY(
        kube::FindObject(live, resources::kPersistentVolumeClaims, {kube::Namespace(pod), name}));
    if (!claim) continue;
    const Json modes = claim->value("/spec/accessModes"_json_pointer, Json::array());
    if (std::ranges::count(modes, Json("ReadWriteMany")) == 0) return std::optional(name);
  }
  return std::optional<std::string>();
}

// What becomes of a stranded pod. With no field set, it stays.
struct Fate {
  std::string obstacle{};  // why it cannot move, and the remedy
  std::optional<api::Time> look_again{};
  bool is_removed = false;
};

Result<Fate> DecideFate(const Context& context, const Json& pod) {
  const auto node = TRY(
      kube::FindObject(context.cached, resources::kNodes, {"", kube::Text(pod, "/spec/nodeName")}));
  const std::optional<api::Time> due = node ? FindRemovalTime(pod, *node) : std::nullopt;
  if (!due) return Fate{};
  if (!TRY(HasReadyNode(context.cached)))
    return Fate{.look_again = context.Now() + kWithoutReadyNodeRetry};
  if (const auto claim = TRY(FindSingleNodeClaim(context.live, pod))) {
    return Fate{.obstacle = "cannot move, because PVC " + *claim +
                            " is not ReadWriteMany; bring the node back, or power it off and run: "
                            "kubectl delete node " +
                            kube::Name(*node)};
  }
  if (*due > context.Now()) return Fate{.look_again = due};
  // Only another controller's finalizer keeps a pod that has no grace period left.
  return Fate{.is_removed = !kube::IsDeleting(pod) ||
                            kube::Number(pod, "/metadata/deletionGracePeriodSeconds") != 0};
}

std::string DescribeFailedNode(const Json& pod) {
  return "node " + kube::Text(pod, "/spec/nodeName") + " of pod " + kube::Name(pod) + " has failed";
}

void Report(runtime::EventRecorder& events, const Json& pod, const std::string& outcome) {
  const Json* owner = FindOwner(pod);
  if (owner == nullptr) return;
  const Json object = {{"apiVersion", kube::Text(*owner, "/apiVersion")},
                       {"kind", kube::Text(*owner, "/kind")},
                       {"metadata",
                        {{"namespace", kube::Namespace(pod)},
                         {"name", kube::Text(*owner, "/name")},
                         {"uid", kube::Text(*owner, "/uid")}}}};
  events.Record(object, runtime::EventType::kWarning, "NodeLost", "DeletePod",
                "node " + kube::Text(pod, "/spec/nodeName") + " has failed, and pod " +
                    kube::Name(pod) + " " + outcome);
}

}  // namespace

bool IsStrandedPod(kube::Reader& cached, const Json& pod) {
  const std::string component = kube::Label(pod, api::kLabelComponent);
  const std::string name = kube::Text(pod, "/spec/nodeName");
  if ((component != "backup" && component != "archive") || name.empty() ||
      kube::Annotation(pod, api::kAnnotationStart) == "restore")
    return false;
  const auto node = cached.Get(resources::kNodes, {"", name});
  return node.ok() && HasFailed(*node);
}

std::string DescribeStrandedPod(const Context& context, const Json& pod) {
  const Result<Fate> fate = DecideFate(context, pod);
  if (!fate.ok() || fate->obstacle.empty()) return DescribeFailedNode(pod);
  return DescribeFailedNode(pod) + ", and the pod " + fate->obstacle;
}

bool IsStuckOnNode(kube::Reader& cached, const Json& pod, api::Time now) {
  const auto node = cached.Get(resources::kNodes, {"", kube::Text(pod, "/spec/nodeName")});
  const auto since = node.ok() ? observe::NodeSilentSince(*node) : std::nullopt;
  return (since && *since + std::chrono::minutes(1) <= now) || DescribeStuckPod(pod, now);
}

std::optional<std::string> DescribeStuckPod(const Json& pod, api::Time now) {
  const auto due = api::ParseTime(kube::Text(pod, "/metadata/deletionTimestamp"));
  const std::string node = kube::Text(pod, "/spec/nodeName");
  if (!due || node.empty() || now < *due + std::chrono::minutes(1)) return std::nullopt;
  return "pod " + kube::Name(pod) + " does not terminate; if its node " + node +
         " is powered off, run: kubectl -n " + kube::Namespace(pod) + " delete pod " +
         kube::Name(pod) + " --force";
}

std::optional<std::string> BlameNodeOfArchiver(kube::Reader& cached, const Json& pod,
                                               api::Time now) {
  const std::string stopped = "the archive has stopped, because ";
  if (IsStrandedPod(cached, pod)) return stopped + DescribeFailedNode(pod);
  if (const auto stuck = DescribeStuckPod(pod, now)) return stopped + *stuck;
  if (!HasTurnedUnready(pod)) return std::nullopt;
  const std::string name = kube::Text(pod, "/spec/nodeName");
  const auto node = cached.Get(resources::kNodes, {"", name});
  if (node.ok() || !kube::IsForbidden(node.error())) return std::nullopt;
  return "pod " + kube::Name(pod) +
         " is not ready, so the recovery window is not known; check its node " + name;
}

Result<Requeue> StrandedPodController::Reconcile(const kube::ObjectRef& ref) {
  // The cache has neither the pod's deadline nor its start time.
  const auto pod = TRY(kube::FindObject(context_.live, resources::kPods, ref));
  if (!pod || !IsStrandedPod(context_.cached, *pod)) return Requeue{};
  const Fate fate = TRY(DecideFate(context_, *pod));
  if (!fate.obstacle.empty()) Report(context_.events, *pod, fate.obstacle);
  if (fate.look_again) return Requeue{*fate.look_again - context_.Now()};
  if (!fate.is_removed) return Requeue{};
  const auto done = context_.live.Delete(resources::kPods, ref,
                                         {.uid = kube::Uid(*pod),
                                          .resource_version = kube::ResourceVersion(*pod),
                                          .grace_seconds = 0});
  if (!done.ok() && kube::IsNotFound(done.error())) return Requeue{};
  if (!done.ok()) return done.error();
  Report(context_.events, *pod, "was removed from it");
  return Requeue{};
}

}  // namespace quorate::op::controllers::backup
