#include "operator/controllers/backup/store_check.h"

#include <charconv>
#include <cstdlib>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"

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

StoreFindings ReadFailure(const JobFailed& report) {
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

Json MakeCheckPod(const api::EtcdBackupStore& store, JobSpec job) {
  job.deadline = kDeadline;
  job.command = {contract::kCheckCommand};
  job.annotations[kAnnotationGeneration] = std::to_string(store.meta.generation);
  job.annotations[kAnnotationSecretsVersion] = store.status.secrets_version;
  return MakeJobPod(job, store);
}

bool IsCheckOf(const Json& pod, const api::EtcdBackupStore& store) {
  return kube::Annotation(pod, kAnnotationGeneration) == std::to_string(store.meta.generation) &&
         kube::Annotation(pod, kAnnotationSecretsVersion) == store.status.secrets_version;
}

StoreFindings ReadFindings(const JobState& job) {
  if (const auto* done = std::get_if<JobSucceeded>(&job))
    return ReadSuccess(ParseJson(done->report));
  if (const auto* blocked = std::get_if<JobBlocked>(&job))
    return Unchecked("CheckRefused", blocked->message);
  if (const auto* failed = std::get_if<JobFailed>(&job)) {
    const bool ran = failed->reason != backup_plan::kReasonPodFailed;
    return ran ? ReadFailure(*failed) : Unchecked("CheckFailed", failed->message);
  }
  const auto* running = std::get_if<JobRunning>(&job);
  const bool has_problem = running != nullptr && !running->problem.empty();
  return Unchecked("CheckFailed", has_problem ? running->problem : "its pod did not finish");
}

StoreFindings Unchecked(const std::string& reason, const std::string& why) {
  const Finding unknown{ConditionStatus::kUnknown, reason,
                        "the store could not be checked: " + why + "; backups are still attempted"};
  return {std::nullopt, unknown, unknown};
}

}  // namespace quorate::op::controllers::backup
