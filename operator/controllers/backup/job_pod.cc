#include "operator/controllers/backup/job_pod.h"

#include <utility>

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/pod_overrides.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/cluster/act/pod_template.h"
#include "operator/cluster/act/restricted.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/act/store_access.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using kube::Json;

// The status of the container that runs quoratectl; nullptr: it has none yet. Webhooks may have
// added other containers.
const Json* OwnStatus(const Json& pod) {
  const Json* statuses = kube::Find(pod, "/status/containerStatuses");
  if (statuses == nullptr || !statuses->is_array()) return nullptr;
  for (const Json& status : *statuses) {
    const std::string name = kube::Text(status, "/name");
    if (name == "backup" || name == "archive") return &status;
  }
  return nullptr;
}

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
  const Json* own = OwnStatus(pod);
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

Json ResourcesOf(const api::EtcdBackupStore& store, const char* cpu) {
  if (store.spec.resources) return api::ToJson(store)["spec"]["resources"];
  // Both limits are set, because a quota on limits refuses pods that leave one out.
  return {{"requests", {{"cpu", cpu}, {"memory", "64Mi"}}},
          {"limits", {{"cpu", "1"}, {"memory", "512Mi"}}}};
}

// Limits /tmp, and requests that much ephemeral storage from 1 GiB on. A node whose disk runs full
// evicts pods, and members of etcd may be among them; GKE Autopilot evicts a pod that uses more
// than 1 GiB without asking. Less is not requested, because some nodes do not report their disk and
// would never get the pod. The limit is set too, because a default limit below the request is
// refused.
void LimitScratch(std::int64_t bytes, Json& pod_spec, Json& container) {
  constexpr std::int64_t kMebibyte = 1 << 20;
  constexpr std::int64_t kRequestedFrom = std::int64_t{1} << 30;
  constexpr const char* kStorage = "ephemeral-storage";
  const std::string size = std::to_string((bytes + kMebibyte - 1) / kMebibyte) + "Mi";
  pod_spec["volumes"][0]["emptyDir"]["sizeLimit"] = size;
  Json& resources = container["resources"];
  const auto is_set = [&](const char* part) {
    return resources.contains(part) && resources[part].contains(kStorage);
  };
  if (bytes < kRequestedFrom || is_set("requests") || is_set("limits")) return;
  resources["requests"][kStorage] = size;
  resources["limits"][kStorage] = size;
}

// What spec.pod.spec says about the nodes of members and about the network there.
void AddPlaceOfMembers(const api::RawObject& spec, Json& placement) {
  const api::RawObject usable = api::MemberPodOverrides(spec).usable;
  if (usable.json.empty()) return;
  const Json members = ParseJson(usable.json);
  Json piece = Json::object();
  for (const char* field :
       {"nodeSelector", "tolerations", "priorityClassName", "imagePullSecrets", "schedulerName",
        "runtimeClassName", "hostAliases", "dnsPolicy", "dnsConfig"}) {
    if (members.contains(field)) piece[field] = members[field];
  }
  if (const Json* nodes = kube::Find(members, "/affinity/nodeAffinity")) {
    piece["affinity"]["nodeAffinity"] = *nodes;
  }
  api::MergePodSpec(placement, piece);
}

// The store as the command needs it. A new backup needs only its own key, and a copy, a deletion or
// a listing none. So they go on when the program that has the keys fails, or an old key is gone.
api::BackupStoreSpec StoreFor(const std::string& command, api::BackupStoreSpec store) {
  if (command == contract::kCopyCommand || command == contract::kDeleteCommand ||
      command == contract::kCatalogCommand) {
    store.encryption.reset();
  }
  if (command == contract::kCopyCommand) store.upload_limit = {};  // the second store's applies
  const bool saves =
      command == contract::kSaveCommand || command == contract::kSaveManifestsCommand;
  if (saves && store.encryption && store.encryption->keys_from) {
    store.encryption->keys_from->old_keys.clear();
  }
  return store;
}

// The kubelet would replace "$(NAME)" with a variable, which may hold a credential.
std::string Unexpanded(const std::string& text) {
  std::string escaped;
  for (const char c : text) escaped.append(c == '$' ? 2 : 1, c);
  return escaped;
}

Json MakeJobMetadata(const JobSpec& job, const std::string& component) {
  Json owner = kube::OwnerReference(kube::resources::kEtcdClusters, job.owner);
  owner["kind"] = kube::Text(job.owner, "/kind");  // all our kinds have one API version
  Json meta{{"labels", job.labels}, {"ownerReferences", Json::array({std::move(owner)})}};
  meta["labels"][std::string(api::kLabelManagedBy)] = std::string(api::kManagedBy);
  meta["labels"][std::string(api::kLabelName)] = "quorate";
  meta["labels"][std::string(api::kLabelComponent)] = component;
  if (!job.annotations.empty()) meta["annotations"] = job.annotations;
  return meta;
}

void AddSecondStore(const JobSpec& job, const std::string& verb, Json& pod_spec, Json& container) {
  if (!job.second_store) return;
  if (verb != contract::kCopyCommand) {
    act::OfferSecondStore(*job.second_store, job.second_store_after, pod_spec, container);
  } else if (const auto words = act::AddSecondAccess(*job.second_store, pod_spec, container)) {
    for (const std::string& word : *words) container["command"].push_back(word);
  }
}

}  // namespace

Json PlacementOf(const api::EtcdCluster& cluster, api::UserIds default_ids) {
  // These fields have the same names in our API as in a pod's spec.
  const Json spec = api::ToJson(cluster)["spec"];
  const api::UserIds ids = cluster.spec.pod.user_ids.value_or(default_ids);
  Json placement{{"securityContext", act::RestrictedPod(ids)}};
  const auto take = [&](const char* name, const char* pointer) {
    if (const Json* value = kube::Find(spec, pointer)) placement[name] = *value;
  };
  take("nodeSelector", "/scheduling/nodeSelector");
  take("tolerations", "/scheduling/tolerations");
  take("priorityClassName", "/scheduling/priorityClassName");
  take("imagePullSecrets", "/image/pullSecrets");
  AddPlaceOfMembers(cluster.spec.pod.spec, placement);
  return placement;
}

Json MakeJobPod(const JobSpec& job, const api::EtcdBackupStore& store) {
  const std::string verb = job.command.empty() ? "" : job.command[0];
  const bool archives = verb == contract::kArchiveCommand;
  const std::string component = archives ? "archive" : "backup";
  const api::BackupStoreSpec access = StoreFor(verb, store.spec);
  Json pod = kube::MakeObject(kube::resources::kPods, {kube::Namespace(job.owner), job.name});
  pod["metadata"].update(MakeJobMetadata(job, component));
  Json command = {"/usr/local/bin/quoratectl", contract::kBackupCommand};
  for (const std::string& word : job.command) command.push_back(Unexpanded(word));
  for (const std::string& word : act::StoreArguments(access)) command.push_back(word);
  command.push_back(contract::Argument(contract::kTerminationLogFlag, "/dev/termination-log"));
  Json container{{"name", component},
                 {"image", job.image},
                 {"imagePullPolicy", "IfNotPresent"},
                 {"command", std::move(command)},
                 {"env", Json::array()},
                 {"volumeMounts", Json::array({{{"name", "tmp"}, {"mountPath", "/tmp"}}})},
                 {"terminationMessagePolicy", "FallbackToLogsOnError"},
                 {"resources", ResourcesOf(store, archives ? "20m" : "50m")},
                 {"securityContext", act::RestrictedContainer()}};
  pod["spec"] = {{"restartPolicy", "Never"},
                 {"activeDeadlineSeconds", job.deadline.count()},
                 {"automountServiceAccountToken", false},
                 {"enableServiceLinks", false},
                 {"securityContext", act::RestrictedPod(api::UserIds::kFixed)},
                 {"volumes", Json::array({{{"name", "tmp"}, {"emptyDir", Json::object()}}})}};
  if (job.scratch_bytes > 0) LimitScratch(job.scratch_bytes, pod["spec"], container);
  if (job.placement.is_object()) pod["spec"].update(job.placement);
  act::AddStoreAccess(access, pod["spec"], container);
  if (archives) {
    const Json port{{"name", "metrics"}, {"containerPort", api::kMetricsPort}, {"protocol", "TCP"}};
    container["ports"] = Json::array({port});
    // Another order would change the digest of the pod's settings, and restart every archiver.
    AddSecondStore(job, verb, pod["spec"], container);
  }
  for (const auto& [name, value] : job.environment) {
    container["env"].push_back({{"name", name}, {"value", Unexpanded(value)}});
  }
  if (job.connects_to) act::AddRootAccess(*job.connects_to, pod["spec"], container);
  pod["spec"]["containers"] = Json::array({std::move(container)});
  act::AddPodTemplate(store.spec, pod);
  if (!archives) AddSecondStore(job, verb, pod["spec"], pod["spec"]["containers"][0]);
  return pod;
}

void AddTimelines(const api::EtcdCluster& cluster, JobSpec& job) {
  const auto timelines = model::TimelinesOf(cluster);
  if (timelines.empty()) return;
  job.environment[contract::kTimelinesVariable] = contract::FormatTimelines(timelines);
}

// An injected sidecar can keep the pod Running after quoratectl has exited, or make it fail. So the
// pod's phase counts only while our container has no exit code.
JobState ReadJob(const Json& pod) {
  const Json* found = OwnStatus(pod);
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
