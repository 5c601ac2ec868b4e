#include "operator/controllers/backup/job_pod.h"

#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/facts.h"
#include "operator/model/origin.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

// Why the containers that run before quoratectl have not ended well, such as the program that has
// the keys; empty: no reason is known.
std::string InitProblemOf(const Json& pod) {
  const Json* statuses = kube::Find(pod, "/status/initContainerStatuses");
  if (statuses == nullptr || !statuses->is_array()) return {};
  for (const Json& status : *statuses) {
    const Json* ended = kube::Find(status, "/state/terminated");
    if (ended != nullptr && kube::Number(*ended, "/exitCode") != 0) {
      const std::string message = kube::Text(*ended, "/message");
      return kube::Text(status, "/name") + " failed: " +
             (message.empty() ? "exit code " + std::to_string(kube::Number(*ended, "/exitCode"))
                              : message.substr(0, message.find_last_not_of(" \n") + 1));
    }
    const std::string reason = kube::Text(status, "/state/waiting/reason");
    if (reason.empty() || reason == "ContainerCreating" || reason == "PodInitializing") continue;
    return kube::Text(status, "/name") + ": " + reason + ": " +
           kube::Text(status, "/state/waiting/message");
  }
  return {};
}

// Why a pod does not start or was ended; empty: no reason is known.
std::string ProblemOf(const Json& pod) {
  const std::string ended = kube::Text(pod, "/status/reason");  // such as Evicted
  if (!ended.empty()) return ended + ": " + kube::Text(pod, "/status/message");
  const Json* own = JobContainerStatus(pod);
  const Json* terminated = own != nullptr ? kube::Find(*own, "/state/terminated") : nullptr;
  if (terminated != nullptr && observe::HasStoppedWithNode(*terminated))
    return "the pod was stopped with its node " + kube::Text(pod, "/spec/nodeName");
  const Json* waiting = own != nullptr ? kube::Find(*own, "/state/waiting") : nullptr;
  if (waiting != nullptr) {
    const std::string reason = kube::Text(*waiting, "/reason");
    if (reason.empty() || reason == "ContainerCreating") return {};
    if (reason == "PodInitializing") return InitProblemOf(pod);
    const std::string message = kube::Text(*waiting, "/message");
    return reason + (message.empty() ? "" : ": " + message);
  }
  const Json* conditions = kube::Find(pod, "/status/conditions");
  if (conditions == nullptr) return {};
  for (const Json& condition : *conditions) {
    if (kube::Text(condition, "/type") == "PodScheduled" &&
        kube::Text(condition, "/status") == "False") {
      return kube::Text(condition, "/reason") + ": " + kube::Text(condition, "/message");
    }
  }
  return {};
}

}  // namespace

const Json* JobContainerStatus(const Json& pod) {
  const Json* statuses = kube::Find(pod, "/status/containerStatuses");
  if (statuses == nullptr || !statuses->is_array()) return nullptr;
  for (const Json& status : *statuses) {
    const std::string name = kube::Text(status, "/name");
    if (name == "backup" || name == "archive") return &status;
  }
  return nullptr;
}

void AddTimelines(const api::EtcdCluster& cluster, JobSpec& job) {
  const model::History history = model::HistoryOf(cluster);
  if (const auto origin = model::OriginOf(cluster, history); origin.known())
    job.environment[contract::kOriginVariable] = FormatFolderOrigin(origin);
  const auto timelines = model::TimelinesOf(cluster, history);
  if (timelines.empty()) return;
  job.environment[contract::kTimelinesVariable] = contract::FormatTimelines(timelines);
}

// An injected sidecar can keep the pod Running after quoratectl has exited, or make it fail. So the
// pod's phase counts only while our container has no exit code.
JobState ReadJob(const Json& pod) {
  const Json* found = JobContainerStatus(pod);
  const Json own = found != nullptr ? *found : Json::object();
  const auto created = api::ParseTime(kube::Text(pod, "/metadata/creationTimestamp"));
  std::string phase = kube::Text(pod, "/status/phase");
  if (const Json* code = kube::Find(own, "/state/terminated/exitCode")) {
    phase = *code == 0 ? "Succeeded" : "Failed";
  }
  if (phase != "Succeeded" && phase != "Failed") {
    return JobRunning{phase == "Running" || kube::Find(own, "/state/running") != nullptr,
                      ProblemOf(pod), created};
  }
  auto finished = api::ParseTime(kube::Text(own, "/state/terminated/finishedAt"));
  // A container that never ran has no such time, but the pause before a retry needs a fixed start.
  if (!finished && phase == "Failed") finished = created;
  return backup_plan::EndedJob(phase == "Succeeded", kube::Text(own, "/state/terminated/message"),
                               finished, ProblemOf(pod));
}

}  // namespace quorate::op::controllers::backup
