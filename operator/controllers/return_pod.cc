#include "controllers/return_pod.h"

#include <chrono>

#include "api/cluster_defaults.h"
#include "api/encryption.h"
#include "api/json.h"
#include "api/names.h"
#include "base/backup_contract.h"
#include "controllers/backup_pod.h"
#include "controllers/restore_approval.h"
#include "controllers/return_keys.h"
#include "controllers/return_steps.h"
#include "controllers/return_trial.h"

namespace quorate::controllers {
namespace {

using kube::Json;

constexpr std::chrono::minutes kStepPause{1};  // after a failure
// Replaying weeks of archive takes hours, and a pod that is ended starts over. quoratectl has its
// own timeouts for a store that hangs.
constexpr std::chrono::hours kStepDeadline{24};

// Lets quoratectl read, and once the restore is approved write, its receipt (restore_approval.h).
void AddReceipt(const api::EtcdRestore& restore, Json& container) {
  const auto add = [&](const char* name, const std::string& value) {
    container["env"].push_back({{"name", name}, {"value", value}});
  };
  add(backup_contract::kRestoreReceiptVariable, ReceiptKeyOf(restore));
  add(backup_contract::kRestoreUidVariable, restore.meta.uid);
  if (IsApproved(restore)) add(backup_contract::kRestoreApprovedVariable, "true");
}

// A likely cause when a restore point is not found; "": none is known.
std::string HintAboutArchive(const ReturnInput& input) {
  const auto& source = input.restore.spec.source;
  if (!source || (!source->time && source->revision == 0) || input.source.foreign) return "";
  const auto& archive = input.cluster->spec.archive;
  if (!archive) return " (" + ClusterOf(input) + " has no spec.archive)";
  const api::LocalRef store{input.source.store};
  if (archive->store_ref == store || archive->copy_store_ref == store) return "";
  return " (the backup is in EtcdBackupStore " + store.name + ", but the archive is in " +
         archive->store_ref.name + ": choose a backup from that store)";
}

}  // namespace

std::string ReturnPodName(const api::EtcdRestore& restore) {
  return restore.spec.mode == api::ReturnMode::kKeys ? KeysPodName(restore) : TrialPodName(restore);
}

Json MakeReturnPod(const ReturnInput& input, const api::EtcdBackupStore& store,
                   const std::string& default_repository, api::UserIds default_ids) {
  const api::EtcdCluster& cluster = *input.cluster;
  const bool keys = input.restore.spec.mode == api::ReturnMode::kKeys;
  ReturnStep step = keys ? StepOfKeys(input) : StepOfTrial(input);
  BackupPodRequest request;
  request.name = std::move(step.pod);
  request.image = api::ToolsImageOf(cluster.spec, default_repository);
  request.command = std::move(step.command);
  request.deadline = kStepDeadline;
  request.placement = PlacementOf(cluster, default_ids);
  request.scratch_bytes = step.scratch_bytes;
  if (keys && api::SpeaksTls(cluster)) request.encrypted_cluster = cluster.meta.name;
  api::EtcdBackup run;  // only its metadata goes into the pod, and is replaced below
  run.meta = input.restore.meta;
  Json pod = MakeBackupPod(run, store, request);
  AddReceipt(input.restore, pod["spec"]["containers"][0]);
  Json& meta = pod["metadata"];
  meta["annotations"][std::string(api::kAnnotationApprove)] = ApprovalOf(input.restore);
  // Its log and its report name keys of etcd, so the support bundle leaves it out.
  if (keys) meta["labels"]["quorate.dev/names-keys"] = "true";
  meta["labels"].erase(std::string(api::kLabelBackup));
  meta["ownerReferences"] = Json::array(
      {kube::OwnerReference(kube::resources::kEtcdRestores, api::ToJson(input.restore))});
  return pod;
}

std::optional<backup::RunReport> ReportOfStep(const ReturnInput& input, ReturnDecision& wait) {
  const api::ReturnPhase phase = input.restore.status.phase;
  const std::string name = ReturnPodName(input.restore);
  if (input.pod_ending) {
    wait = BeInPhase(input, phase, "the previous pod " + name + " is terminating");
    return std::nullopt;
  }
  if (!input.pod) {
    const bool can = input.pod_problem.empty();
    wait = BeInPhase(input, phase, can ? "pod " + name + " begins" : input.pod_problem,
                     can ? ReturnAction::kMakePod : ReturnAction::kNone);
    return std::nullopt;
  }
  const backup::RunPod& pod = *input.pod;
  if (pod.ended()) return backup::ReportOf(pod);
  wait = BeInPhase(input, phase,
                   "pod " + name + " is at work" + (pod.problem.empty() ? "" : ": " + pod.problem));
  return std::nullopt;
}

bool IsFinalFailure(const backup::RunReport& report) {
  return report.reason == backup_contract::kReasonInvalidArguments ||
         report.reason == backup_contract::kReasonAmbiguousSource ||
         report.reason == backup_contract::kReasonTimelineMismatch;
}

ReturnDecision RepeatStep(const ReturnInput& input, const backup::RunReport& report) {
  const auto& ended = input.pod->finished;
  const bool again = !ended || input.now >= *ended + kStepPause;
  const bool not_found = report.reason == backup_contract::kReasonBackupNotFound;
  return BeInPhase(input, input.restore.status.phase,
                   report.reason + ": " + report.message +
                       (not_found ? HintAboutArchive(input) : "") + "; it is tried again",
                   again ? ReturnAction::kDeletePod : ReturnAction::kNone);
}

}  // namespace quorate::controllers
