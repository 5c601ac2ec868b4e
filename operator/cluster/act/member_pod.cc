#include "operator/cluster/act/member_pod.h"

#include <string_view>
#include <utility>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/database_format.h"
#include "backup/contract/resolution.h"
#include "foundation/base/bytes.h"
#include "foundation/base/replace.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/act/certificate_access.h"
#include "operator/cluster/act/etcd_server.h"
#include "operator/cluster/act/pod_template.h"
#include "operator/cluster/act/restricted.h"
#include "operator/cluster/act/second_store.h"
#include "operator/cluster/act/server_arguments.h"
#include "operator/cluster/act/store_access.h"
#include "operator/cluster/plan/member_spec.h"
#include "operator/kube/pull_secrets.h"
#include "operator/kube/resource.h"
#include "operator/model/account_record.h"
#include "operator/model/encryption.h"
#include "operator/model/restore_target.h"
#include "operator/model/urls.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using plan::Start;

constexpr const char* kServer = "/usr/local/bin/quorate-server";
constexpr const char* kCtl = "/usr/local/bin/quoratectl";
constexpr const char* kVolumeFolder = "/var/lib/quorate";
constexpr std::int64_t kReplaySecondsMax = 3600;

Json HttpProbe(const char* path, int period, int failures) {
  return {{"httpGet", {{"path", path}, {"port", api::kMetricsPort}}},
          {"periodSeconds", period},
          {"timeoutSeconds", 5},
          {"failureThreshold", failures}};
}

Json Quantities(const std::map<std::string, api::Quantity>& quantities) {
  Json map = Json::object();
  for (const auto& [name, quantity] : quantities) map[name] = quantity.text;
  return map;
}

Json Resources(const api::ClusterSpec& spec) {
  Json resources = {{"requests", Quantities(api::RequestsOf(spec))}};
  if (!spec.resources.limits.empty()) resources["limits"] = Quantities(spec.resources.limits);
  return resources;
}

Json DataMounts() {
  return Json::array(
      {{{"name", "data"}, {"mountPath", kVolumeFolder}}, {{"name", "tmp"}, {"mountPath", "/tmp"}}});
}

// A server that is older than the operator would refuse an unknown flag, but ignores a variable.
//
// Kubernetes takes an ending pod out of the Services at once, but the nodes learn it a moment
// later. So the server serves on for that long. A pod that bootstraps the cluster is never behind
// the client Service.
Json ServerVariables(const plan::Desired& desired, Start start) {
  const char* delay = start == Start::kNew || start == Start::kRestore ? "0s" : "2s";
  Json variables = Json::array({{{"name", "QUORATE_SHUTDOWN_DELAY"}, {"value", delay}}});
  if (model::AcceptsBoth(model::EncryptionOf(desired.cluster))) {
    variables.push_back({{"name", "QUORATE_PLAINTEXT_PEERS"}, {"value", "true"}});
  }
  if (desired.spec().config.read_only || desired.wakes_for_deletion()) {
    variables.push_back({{"name", "QUORATE_READ_ONLY"}, {"value", "true"}});
  }
  if (desired.spec().auth.client_certificate == api::ClientCertificatePolicy::kOptional &&
      model::AcceptsTls(desired.cluster)) {
    variables.push_back({{"name", "QUORATE_CLIENT_CERT_OPTIONAL"}, {"value", "true"}});
  }
  return variables;
}

Json ServerContainer(const plan::Desired& desired, const plan::CreatePod& step) {
  const api::ClusterSpec& spec = desired.spec();
  Json container = {{"name", "server"},
                    {"image", desired.reference},
                    {"imagePullPolicy", std::string(api::Word(spec.image.pull_policy))},
                    {"command", Json::array({kServer})},
                    {"args", ServerArguments(desired, step)},
                    {"env", ServerVariables(desired, step.start)},
                    {"resources", Resources(spec)},
                    {"securityContext", RestrictedContainer()},
                    {"terminationMessagePolicy", "FallbackToLogsOnError"},
                    {"volumeMounts", DataMounts()}};
  const auto port = [](const char* name, int number) {
    return Json{{"name", name}, {"containerPort", number}, {"protocol", "TCP"}};
  };
  container["ports"] = {port("client", api::kClientPort), port("peer", api::kPeerPort),
                        port("metrics", api::kMetricsPort)};
  container["startupProbe"] = HttpProbe("/livez", 1, kReplaySecondsMax);
  container["livenessProbe"] = HttpProbe("/livez", 10, 6);
  container["readinessProbe"] = HttpProbe("/readyz", 2, 3);
  return container;
}

// The init container that downloads, checks and unpacks the backup. It does nothing if the data is
// there already.
//
// Clients may know revisions that are newer than the backup. The new cluster begins beyond them,
// and its history before counts as compacted. So a client that goes on from an old revision is told
// to read everything again, instead of waiting for a revision that means something else now.
Json RestoreContainer(const Context& context, const plan::Desired& desired,
                      const plan::CreatePod& step, const api::EtcdBackupStore& store,
                      Json& pod_spec) {
  std::vector<std::string> args = {
      backup_contract::kBackupCommand,
      backup_contract::kRestoreCommand,
      context.observed.restore.path,
      backup_contract::Argument(backup_contract::kSkipExistingFlag),
      Flag(backup_contract::kBumpRevisionFlag, context.observed.restore.revision_bump),
      backup_contract::Argument(backup_contract::kMarkCompactedFlag),
      Flag(backup_contract::kDataDirFlag, kDataFolder),
      Flag(backup_contract::kNameFlag, step.slot),
      Flag(backup_contract::kInitialClusterFlag, step.initial_cluster),
      Flag(backup_contract::kInitialAdvertisePeerUrlsFlag,
           model::PeerUrl(desired.cluster, step.slot)),
      Flag(backup_contract::kInitialClusterTokenFlag, TokenOf(desired)),
      Flag(backup_contract::kTerminationLogFlag, "/dev/termination-log")};
  const api::RestoreSpec& source = context.observed.restore.spec;
  for (const std::string& word : model::RestoreTargetArguments(source)) args.push_back(word);
  for (const std::string& word : StoreArguments(store.spec)) args.push_back(word);
  const std::string image =
      model::RestoreImageOf(desired.spec(), source, desired.operator_image.repository);
  Json container = {{"name", "restore"},
                    {"image", model::ReferenceOf(desired.operator_image, desired.cluster, image)},
                    {"imagePullPolicy", std::string(api::Word(desired.spec().image.pull_policy))},
                    {"command", Json::array({kCtl})},
                    {"args", std::move(args)},
                    {"env", Json::array()},
                    {"resources", Resources(desired.spec())},
                    {"securityContext", RestrictedContainer()},
                    {"terminationMessagePolicy", "FallbackToLogsOnError"},
                    {"volumeMounts", DataMounts()}};
  const auto set = [&](const char* name, const std::string& value) {
    if (!value.empty()) container["env"].push_back({{"name", name}, {"value", value}});
  };
  set(backup_contract::kTargetClusterVariable, desired.ns() + "/" + desired.name());
  const bool in_place = desired.history.order || !desired.history.last_restore.restore.empty();
  if (!in_place && (source.newest.value_or(false) || source.path.ends_with("/latest")))
    set(backup_contract::kNewClusterVariable, desired.ns() + "/" + desired.name());
  if (const auto& bootstrap = desired.spec().bootstrap;
      !in_place && bootstrap && !bootstrap->handover.empty()) {
    set(backup_contract::kHandoverVariable, bootstrap->handover);
    set(backup_contract::kNewClusterUidVariable, desired.uid());
  }
  // A server from another image may be older, and gets etcd's format, which every release imports.
  if (desired.spec().server == api::ServerKind::kQuorate && container["image"] == desired.reference)
    set(backup_contract::kDatabaseFormatVariable, backup_contract::kQuorateDatabaseFormat);
  set(backup_contract::kStartAboveStoreVariable, "true");
  const model::AccountRecord accounts = model::AccountRecordOf(desired.cluster);
  // The kubelet would expand "$(NAME)" and "$$" in a name.
  set(backup_contract::kDeletedAccountsVariable,
      ReplaceAll(model::FormatAccountRecord({accounts.deleted_users, accounts.deleted_roles}), "$",
                 "$$"));
  set(backup_contract::kTimelinesVariable,
      model::TimelinesForSource(desired.cluster, context.observed.restore.path));
  AddStoreAccess(store.spec, pod_spec, container);
  return container;
}

// A member that restarts long after it was restored needs no keys, and must not wait for the
// program that has them (store_access.h). The program itself never sees data.
void SkipOnceRestored(Json& asks_for_key) {
  asks_for_key["volumeMounts"].push_back(
      {{"name", "data"}, {"mountPath", kVolumeFolder}, {"readOnly", true}});
  Json& script = asks_for_key["command"][2];
  script = std::string("test -e ") + kDataFolder + "/member || " + script.get<std::string>();
}

Json Tolerations(const std::vector<api::Toleration>& tolerations) {
  Json list = Json::array();
  for (const api::Toleration& t : tolerations) {
    Json one = Json::object();
    const auto put = [&](const char* key, const std::string& value) {
      if (!value.empty()) one[key] = value;
    };
    put("key", t.key);
    put("operator", t.op);
    put("value", t.value);
    put("effect", t.effect);
    if (t.toleration_seconds) one["tolerationSeconds"] = *t.toleration_seconds;
    list.push_back(std::move(one));
  }
  return list;
}

// Members on the same node, or in the same zone, fail together. The member that this one replaces
// does not count: without a free node, its node is the only one that keeps the members spread.
void AddPlacement(const plan::Desired& desired, const std::string& predecessor, Json& pod_spec) {
  const api::SchedulingSpec& scheduling = desired.spec().scheduling;
  Json term = {{"topologyKey", scheduling.topology_key},
               {"labelSelector",
                {{"matchLabels",
                  {{std::string(api::kLabelClusterUid), desired.identity()},
                   {std::string(api::kLabelComponent), "member"}}}}}};
  // A required term does count it. The old pod's own term keeps this one away anyway, and the
  // scheduler notices its deletion only if this term matches it (Kubernetes issue 134393).
  if (scheduling.anti_affinity == api::AntiAffinity::kRequired) {
    pod_spec["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"] =
        Json::array({term});
  }
  if (!predecessor.empty()) {
    term["labelSelector"]["matchExpressions"] =
        Json::array({{{"key", std::string(api::kLabelMember)},
                      {"operator", "NotIn"},
                      {"values", Json::array({predecessor})}}});
  }
  if (scheduling.anti_affinity == api::AntiAffinity::kPreferred) {
    pod_spec["affinity"]["podAntiAffinity"]["preferredDuringSchedulingIgnoredDuringExecution"] =
        Json::array({{{"weight", 100}, {"podAffinityTerm", term}}});
  }
  if (scheduling.anti_affinity != api::AntiAffinity::kNone) {
    pod_spec["topologySpreadConstraints"] =
        Json::array({{{"maxSkew", 1},
                      {"topologyKey", "topology.kubernetes.io/zone"},
                      {"whenUnsatisfiable", "ScheduleAnyway"},
                      {"labelSelector", term["labelSelector"]}}});
  }
  if (!scheduling.node_selector.empty()) pod_spec["nodeSelector"] = scheduling.node_selector;
  if (!scheduling.tolerations.empty())
    pod_spec["tolerations"] = Tolerations(scheduling.tolerations);
  if (!scheduling.priority_class_name.empty()) {
    pod_spec["priorityClassName"] = scheduling.priority_class_name;
  }
}

Json PodSpec(const plan::Desired& desired, const plan::CreatePod& step,
             const std::string& predecessor) {
  Json spec = {
      {"hostname", step.slot},
      {"subdomain", api::PeerServiceName(desired.name())},
      {"restartPolicy", "Always"},
      {"terminationGracePeriodSeconds", desired.spec().pod.termination_grace_period_seconds},
      {"automountServiceAccountToken", false},
      {"enableServiceLinks", false},
      {"securityContext", RestrictedPod(desired.user_ids)},
      {"volumes",
       {{{"name", "data"}, {"persistentVolumeClaim", {{"claimName", api::VolumeName(step.slot)}}}},
        {{"name", "tmp"}, {"emptyDir", Json::object()}}}}};
  for (const api::LocalRef& secret : desired.spec().image.pull_secrets) {
    spec["imagePullSecrets"].push_back({{"name", secret.name}});
  }
  spec["securityContext"]["fsGroupChangePolicy"] = "OnRootMismatch";
  AddPlacement(desired, predecessor, spec);
  Json server = ServerContainer(desired, step);
  if (model::AcceptsTls(desired.cluster)) {
    AddMemberCertificates(desired.cluster, spec, server);
    // For `kubectl exec POD -- etcdctl ...`.
    server["env"].push_back({{"name", "ETCDCTL_ENDPOINTS"},
                             {"value", "https://localhost:" + std::to_string(api::kClientPort)}});
  }
  spec["containers"] = Json::array({std::move(server)});
  return spec;
}

// The running member whose node this one may take over; "": none. One that moves has to go
// elsewhere.
std::string PredecessorOf(const plan::Observed& observed, const std::string& name) {
  for (const plan::Slot& slot : observed.slots) {
    const api::MemberSpec& spec = slot.object.spec;
    if (slot.object.meta.name == name && spec.reason != api::SlotReason::kMove)
      return spec.replaces;
  }
  return "";
}

const char* StartWord(Start start) {
  switch (start) {
    case Start::kNew:
      return "new";
    case Start::kRestore:
      return "restore";
    case Start::kRecover:
      return "recover";
    case Start::kExisting:
      break;
  }
  return "existing";
}

}  // namespace

Json MakeMemberPod(const Context& context, const plan::CreatePod& step,
                   const std::optional<api::EtcdBackupStore>& store,
                   const std::optional<api::EtcdBackupStore>& second) {
  const plan::Desired desired = plan::DesiredForPod(context.desired, context.observed, step);
  const bool runs_etcd = desired.spec().server == api::ServerKind::kEtcd;
  Json pod = context.MakeOwned(kube::resources::kPods, step.slot);
  Json& labels = pod["metadata"]["labels"];
  for (const auto& [key, value] : desired.spec().pod.labels) labels[key] = value;
  labels[std::string(api::kLabelMember)] = step.slot;
  labels[std::string(api::kLabelComponent)] = "member";
  labels[std::string(api::kLabelRole)] = step.role;
  Json& annotations = pod["metadata"]["annotations"];
  annotations = api::MemberPodAnnotations();
  annotations.update(Json(desired.spec().pod.annotations));
  annotations[std::string(api::kAnnotationRevision)] = desired.revision;
  annotations[std::string(api::kAnnotationDefaultRepository)] = desired.default_repository;
  if (desired.reference != desired.image) {
    annotations[std::string(api::kAnnotationImageAlias)] = desired.image;
  }
  annotations[std::string(api::kAnnotationStart)] = StartWord(step.start);
  annotations[std::string(api::kAnnotationInitialCluster)] = step.initial_cluster;
  if (runs_etcd) {
    annotations[std::string(api::kAnnotationServer)] = api::Word(api::ServerKind::kEtcd);
    annotations[std::string(api::kAnnotationAuthorities)] =
        context.observed.certificates.authorities;
  }
  pod["spec"] = PodSpec(desired, step, PredecessorOf(context.observed, step.slot));
  if (store) {
    annotations[std::string(api::kAnnotationStoreDigest)] = context.observed.restore.store_digest;
    Json restore = RestoreContainer(context, desired, step, *store, pod["spec"]);
    if (second) {
      const auto patience =
          std::chrono::floor<std::chrono::seconds>(context.desired.spec().repair.grace_period);
      const auto now = std::chrono::floor<std::chrono::seconds>(context.clock.WallNow());
      OfferSecondStore(second->spec, FailoverTime(*store, now, patience), pod["spec"], restore);
    }
    Json& containers = pod["spec"]["initContainers"];
    for (Json& asks_for_key : containers) SkipOnceRestored(asks_for_key);
    containers.push_back(std::move(restore));
  }
  if (runs_etcd) RunEtcd(desired, step, pod["spec"]);
  AddPodTemplate(desired.spec(), pod);
  return pod;
}

Result<Json> WithPullSecrets(const Context& context, Json pod) {
  const model::OperatorImage& own = context.desired.operator_image;
  TRY(kube::AddPullSecrets(context.kube, {own.repository, own.pull_secrets}, pod));
  return pod;
}

}  // namespace quorate::op::act
