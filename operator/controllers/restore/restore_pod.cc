#include "operator/controllers/restore/restore_pod.h"

#include <chrono>

#include "backup/contract/contract.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_keys.h"
#include "operator/controllers/restore/restore_steps.h"
#include "operator/controllers/restore/test_restore.h"
#include "operator/model/encryption.h"

namespace quorate::op::controllers::restore {
namespace {

using kube::Json;

constexpr std::chrono::minutes kStepRetryDelay{1};  // after a failure
// Replaying weeks of archive takes hours, and a pod that is killed starts over. quoratectl has its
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
std::string HintAboutArchive(const RestoreInput& input) {
  const auto& source = input.restore.spec.source;
  if (!source || (!source->time && source->revision == 0) || input.source.foreign) return "";
  const auto& archive = input.cluster->spec.archive;
  if (!archive) return " (" + DescribeCluster(input) + " has no spec.archive)";
  const api::LocalRef store{input.source.store};
  if (archive->store_ref == store || archive->copy_store_ref == store) return "";
  return " (the backup is in EtcdBackupStore " + store.name + ", but the archive is in " +
         archive->store_ref.name + ": choose a backup from that store)";
}

}  // namespace

std::string RestorePodName(const api::EtcdRestore& restore) {
  return restore.spec.mode == api::RestoreMode::kKeys ? KeysPodName(restore)
                                                      : TestRestorePodName(restore);
}

Json MakeRestorePod(const RestoreInput& input, const api::EtcdBackupStore& store,
                    const std::string& default_repository, api::UserIds default_ids) {
  const api::EtcdCluster& cluster = *input.cluster;
  const bool keys = input.restore.spec.mode == api::RestoreMode::kKeys;
  RestorePodStep step = keys ? KeysStep(input) : TestRestoreStep(input);
  backup::BackupPodRequest request;
  request.name = std::move(step.pod);
  request.image = api::ToolsImageOf(cluster.spec, default_repository);
  request.command = std::move(step.command);
  request.deadline = kStepDeadline;
  request.placement = backup::PlacementOf(cluster, default_ids);
  request.scratch_bytes = step.scratch_bytes;
  if (keys) request.connects_to = cluster;
  api::EtcdBackup run;  // only its metadata goes into the pod, and is replaced below
  run.meta = input.restore.meta;
  Json pod = backup::MakeBackupPod(run, store, request);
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

std::optional<backup_plan::RunReport> ReportOfStep(const RestoreInput& input,
                                                   RestoreDecision& wait) {
  const api::RestorePhase phase = input.restore.status.phase;
  const std::string name = RestorePodName(input.restore);
  if (input.pod_terminating) {
    wait = SetPhase(input, phase, "the previous pod " + name + " is terminating");
    return std::nullopt;
  }
  if (!input.pod) {
    const bool can = input.pod_problem.empty();
    wait = SetPhase(input, phase, can ? "pod " + name + " is starting" : input.pod_problem,
                    can ? RestoreAction::kCreatePod : RestoreAction::kNone);
    return std::nullopt;
  }
  const backup_plan::RunPod& pod = *input.pod;
  if (pod.ended()) return backup_plan::ReportOf(pod);
  wait = SetPhase(input, phase,
                  "pod " + name + " is running" + (pod.problem.empty() ? "" : ": " + pod.problem));
  return std::nullopt;
}

bool IsFinalFailure(const backup_plan::RunReport& report) {
  return report.reason == backup_contract::kReasonInvalidArguments ||
         report.reason == backup_contract::kReasonAmbiguousSource ||
         report.reason == backup_contract::kReasonTimelineMismatch;
}

RestoreDecision RetryStep(const RestoreInput& input, const backup_plan::RunReport& report) {
  const auto& ended = input.pod->finished;
  const bool again = !ended || input.now >= *ended + kStepRetryDelay;
  const bool not_found = report.reason == backup_contract::kReasonBackupNotFound;
  return SetPhase(input, input.restore.status.phase,
                  report.reason + ": " + report.message +
                      (not_found ? HintAboutArchive(input) : "") + "; retrying",
                  again ? RestoreAction::kDeletePod : RestoreAction::kNone);
}

}  // namespace quorate::op::controllers::restore
