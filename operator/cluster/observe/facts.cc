#include "operator/cluster/observe/facts.h"

#include <algorithm>
#include <array>
#include <cstdlib>

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/exit_code.h"
#include "foundation/base/json_text.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/names.h"
#include "operator/cluster/observe/server_facts.h"

namespace quorate::op::observe {
namespace {

using kube::Json;
using plan::PodPhase;

constexpr std::size_t kMessageBytesMax = 300;
constexpr std::size_t kReportBytesMax = 1000;
constexpr std::size_t kImageTextBytesMax = 100;
constexpr std::int32_t kKilled = 128 + 9;
constexpr std::int32_t kEnded = 128 + 15;

const Json* ConditionOf(const Json& object, std::string_view type) {
  const Json* conditions = kube::Find(object, "/status/conditions");
  if (conditions == nullptr || !conditions->is_array()) return nullptr;
  for (const Json& condition : *conditions) {
    if (kube::Text(condition, "/type") == type) return &condition;
  }
  return nullptr;
}

PodPhase PhaseOf(const Json& pod) {
  const std::string phase = kube::Text(pod, "/status/phase");
  if (phase == "Running") return PodPhase::kRunning;
  if (phase == "Succeeded") return PodPhase::kSucceeded;
  if (phase == "Failed") return PodPhase::kFailed;
  return phase == "Unknown" ? PodPhase::kUnknown : PodPhase::kPending;
}

// The status of a container; nullptr: it has none yet.
const Json* FindStatus(const Json& pod, const char* list, std::string_view name) {
  const Json* statuses = kube::Find(pod, list);
  if (statuses == nullptr || !statuses->is_array()) return nullptr;
  for (const Json& status : *statuses) {
    if (kube::Text(status, "/name") == name) return &status;
  }
  return nullptr;
}

const Json* ServerStatus(const Json& pod) {
  return FindStatus(pod, "/status/containerStatuses", "server");
}

// The server's advice is for members without an operator. Here the operator replaces the member, or
// offers a restore. Released servers have no separate field for it.
std::string WithoutManualRepair(const std::string& text) {
  const std::size_t advice = text.find("remove this member");
  return advice == std::string::npos ? text : text.substr(0, text.rfind("; ", advice));
}

// An image that was loaded into the node has an ID that its registry does not know.
std::string RegistryDigest(const std::string& image, const std::string& id) {
  const std::size_t at = id.find('@');
  const bool pulled =
      at != std::string::npos && id.substr(0, at).ends_with(api::RepositoryOf(image));
  return pulled ? id.substr(at + 1) : "";
}

// The message in the JSON line that a server writes when it ends. Any other text is cut to a
// readable length.
std::string TerminationText(const std::string& raw) {
  const Json told = ParseJson(raw);
  std::string text = told.is_object() ? kube::Text(told, "/message") : "";
  // A report of quoratectl begins with the cause, and ends with the points that can be restored.
  if (!text.empty() && told.contains(backup_contract::kOkField))
    return text.substr(0, kReportBytesMax);
  if (text.empty()) text = EtcdFatalError(raw);
  if (text.empty()) text = raw;
  text = WithoutManualRepair(text);
  while (!text.empty() && (text.back() == '\n' || text.back() == ' ')) text.pop_back();
  // The end of a log says more than its beginning.
  if (text.size() > kMessageBytesMax) text = "..." + text.substr(text.size() - kMessageBytesMax);
  return text;
}

std::optional<plan::Exit> LastExit(const Json& status) {
  for (const char* place : {"/state/terminated", "/lastState/terminated"}) {
    const Json* terminated = kube::Find(status, place);
    if (terminated == nullptr || !terminated->is_object()) continue;
    const auto code = static_cast<std::int32_t>(kube::Number(*terminated, "/exitCode"));
    // A killed process wrote no message; Kubernetes then gives the end of its log.
    const std::string message = kube::Text(*terminated, "/message");
    const bool killed = code == kKilled || code == kEnded;
    return plan::Exit{code, killed ? "" : TerminationText(message),
                      kube::Text(*terminated, "/reason") == "OOMKilled",
                      HasStoppedWithNode(*terminated)};
  }
  return std::nullopt;
}

// A new member that reaches its peers only at its second start is not empty any more.
bool HasJoinedSinceExit(const Json& status, const plan::PodFacts& pod) {
  const Json* exit = kube::Find(status, "/lastState/terminated");
  return exit != nullptr && kube::Find(status, "/state/terminated") == nullptr &&
         kube::Number(*exit, "/exitCode") == static_cast<int>(ExitCode::kEmptyWithoutPeers) &&
         pod.ready_changed > api::ParseTime(kube::Text(*exit, "/finishedAt"));
}

// The container that checks a member's data before etcd starts speaks for the member (act
// etcd_server.h). nullptr: there is none, or it has not failed.
const Json* FailedGuard(const Json& pod) {
  const Json* status = FindStatus(pod, "/status/initContainerStatuses", "guard");
  const auto exit = status ? LastExit(*status) : std::nullopt;
  return exit && exit->code != 0 ? status : nullptr;
}

std::string Sentence(const std::string& reason, const std::string& message) {
  return message.empty() ? reason : reason + ": " + message;
}

// "image quorate:0.1.9 cannot be pulled: not found". The end of the registry's long text has the
// reason.
std::string ImageProblem(const std::string& image, const std::string& message) {
  std::string why =
      message.substr(message.rfind(": ") == std::string::npos ? 0 : message.rfind(": ") + 2);
  if (why.size() > kImageTextBytesMax || why.find("Back-off") != std::string::npos) why.clear();
  const bool is_etcds_version = image.find("quorate:3.") != std::string::npos;
  return "image " + image + " cannot be pulled" + (why.empty() ? "" : ": " + why) +
         (is_etcds_version ? "; to run etcd itself, set spec.server to Etcd"
                           : "; correct spec.version or spec.image, or make the image available");
}

// Why a container has not started; "": a normal stage of its start.
std::string WaitingProblem(const Json& status) {
  constexpr std::array kUsual = {"", "ContainerCreating", "PodInitializing", "CrashLoopBackOff"};
  constexpr std::array kOfImages = {"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull",
                                    "InvalidImageName"};
  const std::string reason = kube::Text(status, "/state/waiting/reason");
  if (std::find(kUsual.begin(), kUsual.end(), reason) != kUsual.end()) return "";
  if (std::find(kOfImages.begin(), kOfImages.end(), reason) != kOfImages.end()) {
    return ImageProblem(kube::Text(status, "/image"), kube::Text(status, "/state/waiting/message"));
  }
  return Sentence(reason, TerminationText(kube::Text(status, "/state/waiting/message")));
}

// The problem of a container that has to run to its end; "": none.
std::string RunProblem(const Json& status) {
  if (kube::Find(status, "/state/running") != nullptr) return "";  // perhaps again, as a sidecar
  const auto exit = LastExit(status);
  if (!exit || exit->code == 0) return WaitingProblem(status);
  return kube::Text(status, "/name") + " failed: " +
         (exit->message.empty() ? "exit code " + std::to_string(exit->code) : exit->message);
}

std::string InitProblem(const Json& pod) {
  const Json* statuses = kube::Find(pod, "/status/initContainerStatuses");
  if (statuses == nullptr || !statuses->is_array()) return "";
  for (const Json& status : *statuses) {
    if (std::string problem = RunProblem(status); !problem.empty()) return problem;
  }
  return "";
}

void ReadRestore(const Json& pod, plan::PodFacts& facts) {
  facts.store_digest = kube::Annotation(pod, api::kAnnotationStoreDigest);
  plan::RestoreReport& restore = facts.restore;
  restore.own_pod = kube::Label(pod, api::kLabelComponent) == "backup";
  if (restore.own_pod) {
    // The member is pending for as long as it has no server.
    if (facts.phase != PodPhase::kFailed) facts.phase = PodPhase::kPending;
    facts.ready = false;
  }
  const Json* status = FindStatus(
      pod, restore.own_pod ? "/status/containerStatuses" : "/status/initContainerStatuses",
      "restore");
  if (status == nullptr) return;
  if (facts.problem.empty()) facts.problem = RunProblem(*status);
  restore.restarts = static_cast<std::int32_t>(kube::Number(*status, "/restartCount"));
  Json report = ParseJson(kube::Text(*status, "/state/terminated/message"));
  if (const Json* code = kube::Find(*status, "/state/terminated/exitCode"); code && *code == 0) {
    restore.success = report.is_object() ? DumpJson(report) : "{}";
    return;
  }
  if (!report.is_object()) report = ParseJson(kube::Text(*status, "/lastState/terminated/message"));
  if (report.contains(backup_contract::kReasonField))
    restore.failure_reason =
        kube::Text(report, backup_contract::Pointer(backup_contract::kReasonField));
}

// "LOCATION, revision N"; "": the report has no location.
std::string RestorePointIn(const Json& report) {
  std::string location =
      kube::Text(report, backup_contract::Pointer(backup_contract::kLocationField));
  const Json* revision =
      kube::Find(report, backup_contract::Pointer(backup_contract::kRevisionField));
  if (location.empty() || revision == nullptr) return location;
  return location + ", revision " +
         (revision->is_string() ? revision->get<std::string>() : DumpJson(*revision));
}

plan::RestoredData RestoredDataIn(const Json& report) {
  const auto text = [&](const char* field) {
    return kube::Text(report, backup_contract::Pointer(field));
  };
  const auto number = [&](const char* field) {
    return std::strtoll(text(field).c_str(), nullptr, 10);
  };
  plan::RestoredData data{RestorePointIn(report),
                          text(backup_contract::kCopyField),
                          {.branch_revision = number(backup_contract::kBranchRevisionField),
                           .source = text(backup_contract::kLocationField),
                           .source_timeline = text(backup_contract::kTimelineField),
                           .start_revision = number(backup_contract::kStartRevisionField),
                           .source_cluster = text(backup_contract::kClusterIdField)},
                          std::nullopt};
  data.state = backup_contract::ParseFolderPositions(text(backup_contract::kRestoredStateField));
  data.target_states =
      backup_contract::ParseFolderPositions(text(backup_contract::kTargetStatesField));
  if (!text(backup_contract::kNewerLocationField).empty()) {
    data.newer = api::RestoreSpec{.path = text(backup_contract::kNewerLocationField),
                                  .revision = number(backup_contract::kNewerRevisionField),
                                  .timeline = text(backup_contract::kNewerTimelineField)};
  }
  return data;
}

std::string ProblemOf(const Json& pod) {
  if (const std::string reason = kube::Text(pod, "/status/reason"); !reason.empty()) {
    return Sentence(reason, kube::Text(pod, "/status/message"));  // such as Evicted
  }
  const Json* scheduled = ConditionOf(pod, "PodScheduled");
  if (scheduled && kube::Text(*scheduled, "/status") == "False") {
    return kube::Text(*scheduled, "/message");
  }
  if (std::string problem = InitProblem(pod); !problem.empty()) return problem;
  const Json* status = ServerStatus(pod);
  return status ? WaitingProblem(*status) : "";
}

bool Contains(const Json& object, std::string_view pointer, const api::Labels& wanted) {
  const auto have = kube::TextMap(object, pointer);
  return std::all_of(wanted.begin(), wanted.end(), [&](const auto& pair) {
    const auto found = have.find(pair.first);
    return found != have.end() && found->second == pair.second;
  });
}

bool HasPort(const Json& service, int port) {
  const Json* ports = kube::Find(service, "/spec/ports");
  if (ports == nullptr || !ports->is_array()) return false;
  return std::any_of(ports->begin(), ports->end(),
                     [&](const Json& one) { return kube::Number(one, "/port") == port; });
}

// A Service of one family stays so until it is told otherwise, also where Kubernetes has both.
bool HasFamilies(const plan::Desired& desired, const Json& service) {
  return kube::Text(service, "/spec/ipFamilyPolicy") != "SingleStack" ||
         api::IpFamilyPolicyOf(desired.cluster) == "SingleStack";
}

std::optional<plan::Time> ReadyStatusSince(const Json& node, std::string_view status) {
  const Json* ready = ConditionOf(node, "Ready");
  if (ready == nullptr || kube::Text(*ready, "/status") != status) return std::nullopt;
  return api::ParseTime(kube::Text(*ready, "/lastTransitionTime"));
}

}  // namespace

plan::PodFacts PodFactsOf(const Json& pod) {
  plan::PodFacts facts;
  facts.name = kube::Name(pod);
  facts.uid = kube::Uid(pod);
  facts.phase = PhaseOf(pod);
  facts.terminating = kube::IsDeleting(pod);
  facts.created = api::ParseTime(kube::Text(pod, "/metadata/creationTimestamp"));
  facts.node = kube::Text(pod, "/spec/nodeName");
  facts.revision = kube::Annotation(pod, api::kAnnotationRevision);
  const std::string start = kube::Annotation(pod, api::kAnnotationStart);
  facts.recovers = start == "recover";
  facts.starts_new = start == "new" || start == "restore" || facts.recovers;
  facts.initial_cluster = kube::Annotation(pod, api::kAnnotationInitialCluster);
  facts.role = kube::Label(pod, api::kLabelRole);
  facts.is_restored = !kube::Label(pod, "velero.io/restore-name").empty();
  facts.problem = ProblemOf(pod);
  ReadServer(pod, facts);
  facts.pull.alias = kube::Annotation(pod, api::kAnnotationImageAlias);
  if (const Json* ready = ConditionOf(pod, "Ready")) {
    facts.ready = kube::Text(*ready, "/status") == "True";
    facts.ready_changed = api::ParseTime(kube::Text(*ready, "/lastTransitionTime"));
  }
  if (const Json* status = ServerStatus(pod)) {
    facts.restarts = static_cast<std::int32_t>(kube::Number(*status, "/restartCount"));
    if (!HasJoinedSinceExit(*status, facts)) facts.last_exit = LastExit(*status);
    facts.pull.digest = RegistryDigest(facts.image, kube::Text(*status, "/imageID"));
  }
  if (start == "restore") ReadRestore(pod, facts);
  if (facts.server != api::ServerKind::kEtcd) return facts;
  if (facts.last_exit) facts.last_exit = ExplainExit(*std::move(facts.last_exit));
  if (const Json* guard = FailedGuard(pod)) {
    facts.restarts = static_cast<std::int32_t>(kube::Number(*guard, "/restartCount"));
    facts.last_exit = LastExit(*guard);
  }
  return facts;
}

plan::VolumeFacts VolumeFactsOf(const Json& claim) {
  plan::VolumeFacts facts;
  facts.name = kube::Name(claim);
  facts.uid = kube::Uid(claim);
  facts.member = kube::Label(claim, api::kLabelMember);
  const std::string phase = kube::Text(claim, "/status/phase");
  facts.bound = phase == "Bound";
  facts.lost = phase == "Lost";
  facts.terminating = kube::IsDeleting(claim);
  facts.cluster_id = kube::Annotation(claim, api::kAnnotationClusterId);
  facts.member_id = kube::Annotation(claim, api::kAnnotationMemberId);
  // A PVC that is being restored from a snapshot has a member ID before it has a volume.
  facts.never_bound = phase == "Pending" && kube::Text(claim, "/spec/volumeName").empty() &&
                      facts.member_id.empty();
  facts.identity = kube::Label(claim, api::kLabelClusterUid);
  facts.origin = kube::Annotation(claim, api::kAnnotationNamespace);
  facts.last_member = kube::Annotation(claim, api::kAnnotationLastMember) == "true";
  facts.removed = kube::Annotation(claim, api::kAnnotationLastMember) == "false";
  facts.superseded = kube::Annotation(claim, api::kAnnotationLastMember) == "superseded";
  const std::string retained = kube::Annotation(claim, api::kAnnotationRetained);
  facts.retained = !retained.empty();
  facts.kept_since =
      api::ParseTime(facts.retained ? retained : kube::Annotation(claim, api::kAnnotationAdopted));
  facts.kept_for = kube::Annotation(claim, api::kAnnotationKeptFor);
  facts.position = model::ParseVolumePosition(kube::Annotation(claim, model::kAnnotationPosition));
  if (const std::string report = kube::Annotation(claim, plan::kAnnotationRestored);
      !report.empty())
    facts.restored = RestoredDataIn(ParseJson(report));
  facts.encrypted = kube::Annotation(claim, api::kAnnotationEncrypted) == "true";
  facts.server = api::FromWord<api::ServerKind>(kube::Annotation(claim, api::kAnnotationServer))
                     .value_or(api::ServerKind::kQuorate);
  facts.storage_class = kube::Text(claim, "/spec/storageClassName");
  facts.asked = {kube::Text(claim, "/spec/resources/requests/storage")};
  facts.present = {kube::Text(claim, "/status/capacity/storage")};
  const Json* pending = ConditionOf(claim, "FileSystemResizePending");
  if (pending && kube::Text(*pending, "/status") == "True") {
    facts.resize_pending_since = api::ParseTime(kube::Text(*pending, "/lastTransitionTime"));
  }
  for (const char* failure : {"ControllerResizeError", "NodeResizeError"}) {
    const Json* condition = ConditionOf(claim, failure);
    if (condition && kube::Text(*condition, "/status") == "True") {
      facts.resize_problem = kube::Text(*condition, "/message");
    }
  }
  return facts;
}

// "False" comes from the kubelet itself, which reports that it cannot run pods now. "Unknown" means
// that the node controller has not heard from the kubelet (Kubernetes' reference of node status,
// conditions).
std::optional<plan::Time> NodeSilentSince(const Json& node) {
  return ReadyStatusSince(node, "Unknown");
}

std::optional<plan::Time> NodeReadySince(const Json& node) {
  return ReadyStatusSince(node, "True");
}

// containerd reports the first reason with exit code 255, and the kubelet the second with 137.
bool HasStoppedWithNode(const Json& terminated) {
  const std::string reason = kube::Text(terminated, "/reason");
  return reason == "Unknown" || reason == "ContainerStatusUnknown";
}

std::string NodeProblem(const Json& node) {
  const Json* ready = ConditionOf(node, "Ready");
  if (ready == nullptr || kube::Text(*ready, "/status") != "False") return "";
  return "its node " + kube::Name(node) + " is not ready: " + kube::Text(*ready, "/message");
}

plan::PodOrigin OriginOf(const Json& pod) {
  plan::PodOrigin origin;
  origin.revision = kube::Annotation(pod, api::kAnnotationRevision);
  const auto annotations = kube::TextMap(pod, "/metadata/annotations");
  const auto repository = annotations.find(std::string(api::kAnnotationDefaultRepository));
  if (repository != annotations.end()) origin.default_repository = repository->second;
  const Json* containers = kube::Find(pod, "/spec/containers");
  if (containers != nullptr && containers->is_array()) {
    for (const Json& container : *containers) {  // other containers may have been injected
      if (kube::Text(container, "/name") == "server")
        origin.image = kube::Text(container, "/image");
    }
  }
  const auto alias = annotations.find(std::string(api::kAnnotationImageAlias));
  if (alias != annotations.end()) origin.image = alias->second;
  if (const Json* status = ServerStatus(pod)) {
    origin.pulled = !kube::Text(*status, "/imageID").empty() ||
                    kube::Find(*status, "/state/running") != nullptr || LastExit(*status);
  }
  return origin;
}

bool IsOurs(const plan::Desired& desired, const Json& object) {
  return kube::Label(object, api::kLabelClusterUid) == desired.identity();
}

bool IsPeerServiceRight(const plan::Desired& desired, const Json& service) {
  return IsOurs(desired, service) && kube::Text(service, "/spec/clusterIP") == "None" &&
         kube::Flag(service, "/spec/publishNotReadyAddresses") &&
         Contains(service, "/spec/selector",
                  {{std::string(api::kLabelClusterUid), desired.identity()}}) &&
         HasPort(service, api::kPeerPort) && HasFamilies(desired, service);
}

bool IsClientServiceRight(const plan::Desired& desired, const Json& service) {
  const api::ClientServiceSpec& spec = desired.spec().services.client;
  return IsOurs(desired, service) && kube::Text(service, "/spec/type") == api::Word(spec.type) &&
         Contains(service, "/spec/selector",
                  {{std::string(api::kLabelClusterUid), desired.identity()},
                   {std::string(api::kLabelRole), "voter"}}) &&
         Contains(service, "/metadata/labels", spec.labels) &&
         Contains(service, "/metadata/annotations", spec.annotations) &&
         kube::Annotation(service, api::kAnnotationAsked) == api::AskedKeys(spec) &&
         HasPort(service, api::kClientPort) && HasFamilies(desired, service);
}

}  // namespace quorate::op::observe
