#include "operator/cluster/act/store_pod.h"

#include <algorithm>
#include <array>

#include "backup/contract/backup_owner.h"
#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/pod_overrides.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/cluster/act/pod_template.h"
#include "operator/cluster/act/restricted.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/act/store_access.h"
#include "operator/model/encryption.h"
#include "operator/model/trust.h"
#include "operator/pki/root_secret.h"

namespace quorate::op::act {
namespace contract = backup_contract;
namespace {

using kube::Json;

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
  const Json members = api::UsableMemberPodSpec(spec);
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
      command == contract::kCatalogCommand || command == contract::kUntrackedCommand ||
      command == contract::kKeepCommand) {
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
    OfferSecondStore(*job.second_store, job.second_store_after, pod_spec, container);
  } else if (const auto words = AddSecondAccess(*job.second_store, pod_spec, container)) {
    for (const std::string& word : *words) container["command"].push_back(word);
  }
}

// The Secret is optional, because a backup without authentication needs none.
Json RootPasswordVariable(const std::string& secret) {
  const Json key = {{"name", secret}, {"key", "password"}, {"optional", true}};
  return {{"name", contract::kRootPasswordVariable}, {"valueFrom", {{"secretKeyRef", key}}}};
}

// An NFS export may admit only a group that the store's spec.pod names.
void AddGroups(const Json& groups, Json& security_context) {
  for (const Json& group : groups) {
    Json& all = security_context["supplementalGroups"];
    if (std::ranges::find(all, group) == all.end()) all.push_back(group);
  }
}

// What a job runs, and how it reaches its store. Any other field says where and as whom a pod runs.
constexpr auto kFieldsOfJob = std::to_array<std::string_view>(
    {"containers", "initContainers", "volumes", "restartPolicy", "activeDeadlineSeconds",
     "terminationGracePeriodSeconds", "enableServiceLinks", "imagePullSecrets",
     "serviceAccountName", "automountServiceAccountToken", "hostNetwork", "hostAliases",
     "dnsPolicy", "dnsConfig"});

bool IsFieldOfJob(std::string_view field) {
  return std::ranges::count(kFieldsOfJob, field) > 0;
}

Json OnMembersSpec(const JobSpec& job, const api::BackupStoreSpec& store, const Json& job_spec) {
  Json spec = job.placement;
  for (const auto& [field, value] : job_spec.items()) {
    if (IsFieldOfJob(field)) spec[field] = value;
  }
  // A test runs beside the members, and must not displace other pods as they would.
  if (!job.replaces_member && job_spec.contains("priorityClassName"))
    spec["priorityClassName"] = job_spec["priorityClassName"];
  Json& user = spec["securityContext"];
  if (user.is_null()) user = Json::object();  // spec.pod.spec may remove it
  AddGroups(job_spec.value("/securityContext/supplementalGroups"_json_pointer, Json()), user);
  // Only their owner can read new backups, until the kubelet gives them to the pod's fsGroup.
  if (store.pvc) user.erase("fsGroupChangePolicy");
  spec["containers"][0]["securityContext"] = *job.runs_as_member;
  return spec;
}

}  // namespace

Json PlacementOf(const api::EtcdCluster& cluster, api::UserIds default_ids) {
  // These fields have the same names in our API as in a pod's spec.
  const Json spec = api::ToJson(cluster)["spec"];
  const api::UserIds ids = cluster.spec.pod.user_ids.value_or(default_ids);
  Json placement{{"securityContext", RestrictedPod(ids)}};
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
  // Restored with older volumes, the pod would write their state into its old folder before the
  // operator deletes it, and hide the newer writes there. Velero's file system backup still needs
  // the pods that mount a store or a member's volume.
  if (!store.spec.pvc && !job.runs_as_member)
    pod["metadata"]["labels"]["velero.io/exclude-from-backup"] = "true";
  Json command = {"/usr/local/bin/quoratectl", contract::kBackupCommand};
  for (const std::string& word : job.command) command.push_back(Unexpanded(word));
  for (const std::string& word : StoreArguments(access)) command.push_back(word);
  command.push_back(contract::Argument(contract::kTerminationLogFlag, "/dev/termination-log"));
  Json container{{"name", component},
                 {"image", job.image},
                 {"imagePullPolicy", "IfNotPresent"},
                 {"command", std::move(command)},
                 {"env", Json::array()},
                 {"volumeMounts", Json::array({{{"name", "tmp"}, {"mountPath", "/tmp"}}})},
                 {"terminationMessagePolicy", "FallbackToLogsOnError"},
                 {"resources", ResourcesOf(store, archives ? "20m" : "50m")},
                 {"securityContext", RestrictedContainer()}};
  pod["spec"] = {{"restartPolicy", "Never"},
                 {"activeDeadlineSeconds", job.deadline.count()},
                 {"automountServiceAccountToken", false},
                 {"enableServiceLinks", false},
                 {"securityContext", RestrictedPod(api::UserIds::kFixed)},
                 {"volumes", Json::array({{{"name", "tmp"}, {"emptyDir", Json::object()}}})}};
  if (job.scratch_bytes > 0) LimitScratch(job.scratch_bytes, pod["spec"], container);
  if (job.placement.is_object()) pod["spec"].update(job.placement);
  AddStoreAccess(access, pod["spec"], container);
  if (archives) {
    const Json port{{"name", "metrics"}, {"containerPort", api::kMetricsPort}, {"protocol", "TCP"}};
    container["ports"] = Json::array({port});
    // Another order would change the digest of the pod's settings, and restart every archiver.
    AddSecondStore(job, verb, pod["spec"], container);
  }
  for (const auto& [name, value] : job.environment) {
    container["env"].push_back({{"name", name}, {"value", Unexpanded(value)}});
  }
  if (job.root_secret) container["env"].push_back(RootPasswordVariable(*job.root_secret));
  if (job.connects_to) AddRootAccess(*job.connects_to, pod["spec"], container);
  pod["spec"]["containers"] = Json::array({std::move(container)});
  AddPodTemplate(store.spec, pod);
  if (job.runs_as_member) pod["spec"] = OnMembersSpec(job, store.spec, pod["spec"]);
  if (!archives) AddSecondStore(job, verb, pod["spec"], pod["spec"]["containers"][0]);
  return pod;
}

void RunAsMember(const api::ClusterSpec& spec, JobSpec& job) {
  job.placement["securityContext"]["fsGroupChangePolicy"] = "OnRootMismatch";
  const Json own = api::UsableMemberPodSpec(spec.pod.spec);
  if (const Json* user = kube::Find(own, "/securityContext"))
    api::MergePodSpec(job.placement, Json{{"securityContext", *user}});
  Json& context = job.runs_as_member.emplace(RestrictedContainer());
  for (const Json& container : own.value("containers", Json::array())) {
    if (kube::Text(container, "/name") == "server")
      context.merge_patch(container.value("securityContext", Json::object()));
  }
}

void PlaceAsMember(const Json& member_spec, JobSpec& job) {
  job.replaces_member = true;
  for (const auto& [field, value] : member_spec.items()) {
    if (!IsFieldOfJob(field)) job.placement[field] = value;
  }
}

void RequireRootLogin(const api::EtcdCluster& cluster, JobSpec& job) {
  if (model::UsesTls(cluster)) return;
  job.environment[contract::kCheckRootPasswordVariable] = "true";
  if (model::LogsInAsRoot(cluster)) job.root_secret = pki::RootSecretName(cluster.meta.name);
  if (model::RestoredLoginOf(cluster) == model::RestoredLogin::kSet)
    job.environment[contract::kSetRootPasswordVariable] = "true";
}

}  // namespace quorate::op::act
