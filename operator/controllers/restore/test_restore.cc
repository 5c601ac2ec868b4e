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
// A broken connection or disk can look like damage once, so only the second time counts.
constexpr const char* kDamagedOnce = "DamagedOnce";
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
  const bool could_not_run = report.reason == "PodFailed" ||
                             report.reason == backup_contract::kReasonDiskFull ||
                             report.reason == backup_contract::kReasonDiskFailed;
  if (could_not_run && HasFailedTest(input.restore.status)) return RetryStep(input, report);
  if (could_not_run) return EndUntested(input, report.reason + ": " + report.message);
  const api::Condition* const before = FindVerified(input.restore.status);
  const bool damaged = report.reason == backup_contract::kReasonBackupDamaged;
  const bool again = before != nullptr && before->reason == kDamagedOnce;
  if ((damaged && again) || IsFinalFailure(report)) {
    RestoreDecision end = FailRestore(
        input, report.reason.c_str(),
        "nothing was changed, because the source cannot be restored: " + report.message +
            "; create a new EtcdRestore");
    end.action = RestoreAction::kDeletePod;
    return WithVerified(input, std::move(end), ConditionStatus::kFalse, report.reason,
                        report.message);
  }
  RestoreInput waiting = input;  // other restores of the cluster may go first now
  waiting.restore.status.phase = RestorePhase::kPending;
  RestoreDecision next = RetryStep(waiting, report);
  const bool first_ends = damaged && next.action == RestoreAction::kDeletePod;
  return WithVerified(input, std::move(next), ConditionStatus::kFalse,
                      first_ends ? kDamagedOnce : report.reason, report.message);
}

// Whether the pod has waited for a node for too long.
bool IsStuck(const RestoreInput& input) {
  return input.pod && input.pod->phase == backup_plan::RunPodPhase::kPending &&
         input.pod->created && input.now - *input.pod->created > kStartTimeout;
}

// An exhausted quota often frees up when another pod exits.
bool IsRefusedForLong(const RestoreInput& input) {
  const api::Condition* const verified = FindVerified(input.restore.status);
  return input.pod_refused && verified != nullptr &&
         input.now - verified->last_transition.value_or(input.now) > kStartTimeout;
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
  if (HasTestResult(status) && input.pod) return RestoreDecision{RestoreAction::kDeletePod, status};
  if (HasTestResult(status) || IsAfterTotalLoss(input)) return std::nullopt;
  const bool failed = HasFailedTest(status);
  if (!failed && IsRefusedForLong(input)) return EndUntested(input, input.pod_problem);
  if (!failed && IsStuck(input)) {
    return EndUntested(input, "its pod did not start: " + input.pod->problem);
  }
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

std::string TestRestorePodName(const api::EtcdRestore& restore) {
  return restore.meta.name + "-trial";
}

RestorePodStep TestRestoreStep(const RestoreInput& input) {
  RestorePodStep step{
      TestRestorePodName(input.restore), {backup_contract::kVerifyCommand, SourcePathOf(input)}, 0};
  AddRestorePointFlags(PinnedSourceOf(input), step.command);
  if (input.source.size_bytes > 0)
    step.scratch_bytes = backup_plan::DiskBytesToRestore(input.source.size_bytes);
  return step;
}

}  // namespace quorate::op::controllers::restore
