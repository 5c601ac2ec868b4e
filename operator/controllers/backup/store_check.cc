#include "operator/controllers/backup/store_check.h"

#include <charconv>
#include <cstdlib>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/backup_plan/run.h"
#include "operator/controllers/backup/backup_pod.h"

namespace quorate::op::controllers::backup {

namespace contract = backup_contract;

namespace {

using api::ConditionStatus;
using kube::Json;

constexpr const char* kAnnotationGeneration = "quorate.dev/store-generation";
constexpr const char* kAnnotationSecretsVersion = "quorate.dev/secrets-version";
constexpr std::chrono::seconds kDeadline{180};  // with the time to pull the image
constexpr long kSkewMax = 60;                   // seconds

// Besides the common fields, the report of `quoratectl backup check` has keepsAll (why objects
// cannot be deleted) and clockAheadSeconds.
StoreFindings ReadSuccess(const Json& report) {
  StoreFindings findings;
  findings.reachable = {ConditionStatus::kTrue, "Checked", "the store is reachable"};
  const std::string keeps_all = kube::Text(report, contract::Pointer(contract::kKeepsAllField));
  findings.writable = {ConditionStatus::kTrue, "Checked",
                       "objects can be written, read, listed and deleted"};
  if (!keeps_all.empty()) {
    findings.writable = {ConditionStatus::kTrue, "KeepsAll",
                         "backups can be saved, but not deleted: " + keeps_all};
  }
  const std::string ahead =
      kube::Text(report, contract::Pointer(contract::kClockAheadSecondsField));
  long seconds = 0;
  const auto read = std::from_chars(ahead.data(), ahead.data() + ahead.size(), seconds);
  if (ahead.empty() || read.ec != std::errc()) {
    findings.clock = {ConditionStatus::kUnknown, "NotTold", "the store does not report its time"};
  } else if (std::labs(seconds) > kSkewMax) {
    findings.clock = {ConditionStatus::kFalse, contract::kReasonClockWrong,
                      "the store's clock is " + std::to_string(std::labs(seconds)) + " s " +
                          (seconds > 0 ? "ahead of" : "behind") +
                          " the pod's; synchronize the clocks of the nodes"};
  } else {
    findings.clock = {ConditionStatus::kTrue, "Checked", "the clocks differ by at most a minute"};
  }
  return findings;
}

StoreFindings ReadFailure(const backup_plan::RunReport& report) {
  StoreFindings findings;
  findings.reachable = {ConditionStatus::kTrue, "Checked", "the store is reachable"};
  findings.writable = {ConditionStatus::kFalse, report.reason, report.message};
  findings.clock = {ConditionStatus::kUnknown, report.reason,
                    "the check failed before it compared the clocks"};
  if (report.reason == contract::kReasonStoreUnreachable) {
    findings.reachable = findings.writable;
    findings.writable = {ConditionStatus::kUnknown, report.reason, "the store is unreachable"};
  }
  if (report.reason == contract::kReasonClockWrong) findings.clock = findings.writable;
  return findings;
}

}  // namespace

std::string CheckPodName(const api::EtcdBackupStore& store) {
  return api::TruncatedName(store.meta.name + "-check", api::kObjectNameBytesMax);
}

Json MakeStorePod(const api::EtcdBackupStore& store, const BackupPodRequest& request) {
  api::EtcdBackup run;  // only its metadata goes into the pod, and is replaced below
  run.meta = store.meta;
  Json pod = MakeBackupPod(run, store, request);
  Json& meta = pod["metadata"];
  meta["labels"].erase(std::string(api::kLabelBackup));
  meta["ownerReferences"] =
      Json::array({kube::OwnerReference(kube::resources::kEtcdBackupStores, api::ToJson(store))});
  return pod;
}

Json MakeCheckPod(const api::EtcdBackupStore& store, BackupPodRequest where) {
  where.name = CheckPodName(store);
  where.deadline = kDeadline;
  where.command = {contract::kCheckCommand};
  Json pod = MakeStorePod(store, where);
  Json& annotations = pod["metadata"]["annotations"];
  annotations[kAnnotationGeneration] = std::to_string(store.meta.generation);
  annotations[kAnnotationSecretsVersion] = store.status.secrets_version;
  return pod;
}

bool IsCheckOf(const Json& pod, const api::EtcdBackupStore& store) {
  return kube::Annotation(pod, kAnnotationGeneration) == std::to_string(store.meta.generation) &&
         kube::Annotation(pod, kAnnotationSecretsVersion) == store.status.secrets_version;
}

StoreFindings ReadFindings(const Json& pod) {
  const backup_plan::RunPod run = ReadRunPod(pod);
  if (run.phase == backup_plan::RunPodPhase::kSucceeded) {
    const Json report = ParseJson(run.report);
    return ReadSuccess(report.is_object() ? report : Json::object());
  }
  const backup_plan::RunReport report = backup_plan::ParseReport(run.report);
  if (!report.reason.empty()) return ReadFailure(report);
  return Unchecked("CheckFailed", run.problem.empty() ? "its pod did not finish" : run.problem);
}

StoreFindings Unchecked(const std::string& reason, const std::string& why) {
  const Finding unknown{ConditionStatus::kUnknown, reason,
                        "the store could not be checked: " + why + "; backups are still attempted"};
  return {std::nullopt, unknown, unknown};
}

}  // namespace quorate::op::controllers::backup
