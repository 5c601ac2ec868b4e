#include "operator/controllers/restore/test_restore.h"

#include <chrono>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/backup_plan/verification.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/restore/restore_approval.h"
#include "operator/controllers/restore/restore_steps.h"

namespace quorate::op::controllers::restore {
namespace {

using api::ConditionStatus;
using api::RestorePhase;

constexpr const char* kTrying = "Trying";
constexpr const char* kNotTried = "NotTried";
// How long the pod may be rejected or unschedulable before the test is skipped. A cluster whose
// nodes are full can still be restored.
constexpr std::chrono::minutes kStartTimeout{5};
constexpr std::chrono::minutes kTestResultMaxAge{5};

const api::Condition* FindVerified(const api::EtcdRestoreStatus& status) {
  return status::FindCondition(status.conditions, backup_plan::kVerified);
}

// Whether a test restore has passed or could not run.
bool HasTestResult(const api::EtcdRestoreStatus& status) {
  return status.test_restore && status.test_restore->completion_time;
}

// Adds the condition Verified to the decision's status.
RestoreDecision WithVerified(const RestoreInput& input, RestoreDecision decision,
                             ConditionStatus verified, const std::string& reason,
                             const std::string& message) {
  status::Conditions conditions(std::move(decision.status.conditions),
                                input.restore.meta.generation, input.now);
  conditions.Set(backup_plan::kVerified, verified, reason, message);
  decision.status.conditions = conditions.Take();
  return decision;
}

// A restore that has begun keeps its turn among the restores of its cluster while it is tested.
RestorePhase PhaseOfTest(const RestoreInput& input) {
  const bool begun = input.restore.status.phase == RestorePhase::kSafetyBackup;
  return begun ? RestorePhase::kSafetyBackup : RestorePhase::kPending;
}

RestoreDecision EndUntested(const RestoreInput& input, const std::string& why) {
  RestoreDecision end = SetPhase(input, RestorePhase::kPending, "no test restore can run: " + why);
  if (!end.status.test_restore) end.status.test_restore.emplace();
  end.status.test_restore->completion_time = input.now;
  return WithVerified(input, std::move(end), ConditionStatus::kFalse, kNotTried, why);
}

RestoreDecision Succeed(const RestoreInput& input, const backup_plan::RunReport& report) {
  const std::string text = "the test restore passed, with revision " +
                           std::to_string(report.revision) +
                           (report.copy.empty() ? "" : ", from the copy in " + report.copy);
  // The pod is deleted in the next pass, once its result is safe in the status.
  RestoreDecision done = WithVerified(input, SetPhase(input, PhaseOfTest(input), text),
                                      ConditionStatus::kTrue, "Restored", text);
  NoteSourceWasRead(input, report, done.status);
  done.status.content_hash = report.content_hash;
  return done;
}

RestoreDecision HandleTestFailure(const RestoreInput& input, const backup_plan::RunReport& report) {
  const bool could_not_run = report.reason == backup_plan::kReasonPodFailed ||
                             report.reason == backup_contract::kReasonDiskFull ||
                             report.reason == backup_contract::kReasonDiskFailed;
  if (could_not_run && HasFailedTest(input.restore.status)) return RetryOrFail(input, report);
  if (could_not_run) return EndUntested(input, report.reason + ": " + report.message);
  RestoreInput waiting = input;  // other restores of the cluster may go first now
  waiting.restore.status.phase = RestorePhase::kPending;
  return WithVerified(input, RetryOrFail(waiting, report), ConditionStatus::kFalse, report.reason,
                      report.message);
}

// Why the pod has not started for too long. An exhausted quota often frees up when another pod
// exits.
std::optional<std::string> WhyNoPodStarts(const RestoreInput& input) {
  const auto is_overdue = [&](const std::optional<api::Time>& since) {
    return since && input.now - *since > kStartTimeout;
  };
  const auto* running = std::get_if<backup::JobRunning>(&input.job);
  if (running != nullptr && !running->started && is_overdue(running->created))
    return "its pod did not start: " + running->problem;
  const auto* blocked = std::get_if<backup::JobBlocked>(&input.job);
  const api::Condition* const verified = FindVerified(input.restore.status);
  const bool is_refused =
      blocked != nullptr && blocked->cause == backup::JobBlocked::Cause::kRefused;
  if (is_refused && verified != nullptr && is_overdue(verified->last_transition))
    return blocked->message;
  return std::nullopt;
}

// After a total loss the restore stops nothing, and a test would only lengthen the outage.
bool IsAfterTotalLoss(const RestoreInput& input) {
  const api::Labels& annotations = input.restore.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationTotalLoss));
  return found != annotations.end() && found->second == input.cluster->meta.uid &&
         !status::IsTrue(input.cluster->status.conditions, "Available") &&
         FindVerified(input.restore.status) == nullptr;
}

}  // namespace

std::optional<RestoreDecision> DecideTestRestore(const RestoreInput& input) {
  const api::EtcdRestoreStatus& status = input.restore.status;
  // Delete the pod, or its report would be mistaken for that of the next test restore.
  const bool has_pod =
      std::holds_alternative<backup::JobRunning>(input.job) || backup_plan::ReportOf(input.job);
  if (HasTestResult(status) && has_pod) return RestoreDecision{RestoreAction::kDeletePod, status};
  if (HasTestResult(status) || IsAfterTotalLoss(input)) return std::nullopt;
  const bool failed = HasFailedTest(status);
  if (const auto why = WhyNoPodStarts(input); why && !failed) return EndUntested(input, *why);
  RestoreDecision wait;
  const auto report = ReportOfStep(input, wait);
  if (report) return report->good ? Succeed(input, *report) : HandleTestFailure(input, *report);
  if (failed) return wait;
  return WithVerified(input, std::move(wait), ConditionStatus::kUnknown, kTrying,
                      "the test restore is running");
}

std::optional<RestoreDecision> RenewTestRestore(const RestoreInput& input) {
  const auto& test = input.restore.status.test_restore;
  if (!test || !test->completion_time || IsUntested(input.restore.status)) return std::nullopt;
  if (test->approval == ApprovalOf(input.restore) &&
      input.now - *test->completion_time <= kTestResultMaxAge) {
    return std::nullopt;
  }
  const std::string text = "the test restore runs again before any member is stopped";
  RestoreDecision again = SetPhase(input, PhaseOfTest(input), text);
  again.status.test_restore->completion_time.reset();
  return WithVerified(input, std::move(again), ConditionStatus::kUnknown, kTrying, text);
}

bool IsUntested(const api::EtcdRestoreStatus& status) {
  const api::Condition* const verified = FindVerified(status);
  return verified != nullptr && verified->reason == kNotTried;
}

bool HasFailedTest(const api::EtcdRestoreStatus& status) {
  const api::Condition* const verified = FindVerified(status);
  return verified != nullptr && verified->status == ConditionStatus::kFalse && !IsUntested(status);
}

std::string DescribeTestResult(const api::EtcdRestoreStatus& status) {
  if (!HasTestResult(status)) return "";
  if (IsUntested(status)) {
    return " NO test restore could run (" + FindVerified(status)->message +
           "): if the backup cannot be read, the cluster is down until you undo the restore or "
           "restore another backup.";
  }
  const api::TestRestoreStatus& test = *status.test_restore;
  return " A test restore of " + test.path + " passed" +
         (test.copy.empty() ? "" : ", from its copy in " + test.copy) + ".";
}

}  // namespace quorate::op::controllers::restore
