#include "controllers/return_trial.h"

#include <chrono>
#include <utility>

#include "backup/trial.h"
#include "base/backup_contract.h"
#include "controllers/restore_approval.h"
#include "controllers/return_steps.h"
#include "status/conditions.h"

namespace quorate::controllers {
namespace {

using api::ConditionStatus;
using api::ReturnPhase;

constexpr const char* kTrying = "Trying";
constexpr const char* kNotTried = "NotTried";
// A broken connection or disk can look like damage once, so only the second time counts.
constexpr const char* kDamagedOnce = "DamagedOnce";
// How long its pod may be refused, or wait for a node. A cluster whose nodes are full can still be
// restored.
constexpr std::chrono::minutes kStartPatience{5};
constexpr std::chrono::minutes kTestResultLife{5};

const api::Condition* FindVerified(const api::ReturnStatus& status) {
  return status::FindCondition(status.conditions, backup::kVerified);
}

// Whether a test restore has passed or could not run.
bool HasTestResult(const api::ReturnStatus& status) {
  return status.test_restore && status.test_restore->completion_time;
}

// The decision, with the outcome so far in its status.
ReturnDecision Note(const ReturnInput& input, ReturnDecision decision, ConditionStatus verified,
                    const std::string& reason, const std::string& message) {
  status::Conditions conditions(std::move(decision.status.conditions),
                                input.restore.meta.generation, input.now);
  conditions.Set(backup::kVerified, verified, reason, message);
  decision.status.conditions = conditions.Take();
  return decision;
}

// A restore that has begun keeps its turn among the restores of its cluster while it is tested.
ReturnPhase PhaseOfTest(const ReturnInput& input) {
  const bool begun = input.restore.status.phase == ReturnPhase::kSafetyBackup;
  return begun ? ReturnPhase::kSafetyBackup : ReturnPhase::kPending;
}

ReturnDecision EndUntested(const ReturnInput& input, const std::string& why) {
  ReturnDecision end = BeInPhase(input, ReturnPhase::kPending, "no test restore can run: " + why);
  if (!end.status.test_restore) end.status.test_restore.emplace();
  end.status.test_restore->completion_time = input.now;
  return Note(input, std::move(end), ConditionStatus::kFalse, kNotTried, why);
}

ReturnDecision Succeed(const ReturnInput& input, const backup::RunReport& report) {
  const std::string text = "the test restore passed, with revision " +
                           std::to_string(report.revision) +
                           (report.copy.empty() ? "" : ", from the copy in " + report.copy);
  // The pod is deleted in the next pass, once its result is safe in the status.
  ReturnDecision done = Note(input, BeInPhase(input, PhaseOfTest(input), text),
                             ConditionStatus::kTrue, "Restored", text);
  NoteSourceWasRead(input, report, done.status);
  done.status.content_hash = report.content_hash;
  return done;
}

ReturnDecision FailTrial(const ReturnInput& input, const backup::RunReport& report) {
  const bool could_not_run =
      report.reason == "PodFailed" || report.reason == "DiskFull" || report.reason == "DiskFailed";
  if (could_not_run && HasFailedTest(input.restore.status)) return RepeatStep(input, report);
  if (could_not_run) return EndUntested(input, report.reason + ": " + report.message);
  const api::Condition* const before = FindVerified(input.restore.status);
  const bool damaged = report.reason == backup_contract::kReasonBackupDamaged;
  const bool again = before != nullptr && before->reason == kDamagedOnce;
  if ((damaged && again) || IsFinalFailure(report)) {
    ReturnDecision end = GiveUp(
        input, report.reason.c_str(),
        "nothing was changed, because the earlier state cannot be restored: " + report.message +
            "; make another EtcdRestore");
    end.action = ReturnAction::kDeletePod;
    return Note(input, std::move(end), ConditionStatus::kFalse, report.reason, report.message);
  }
  ReturnInput waiting = input;  // other restores of the cluster may go first now
  waiting.restore.status.phase = ReturnPhase::kPending;
  ReturnDecision next = RepeatStep(waiting, report);
  const bool first_ends = damaged && next.action == ReturnAction::kDeletePod;
  return Note(input, std::move(next), ConditionStatus::kFalse,
              first_ends ? kDamagedOnce : report.reason, report.message);
}

// Whether the pod has waited for a node for too long.
bool IsStuck(const ReturnInput& input) {
  return input.pod && input.pod->phase == backup::RunPodPhase::kPending && input.pod->created &&
         input.now - *input.pod->created > kStartPatience;
}

// A quota that is full now often has room again when another pod has ended.
bool IsRefusedForLong(const ReturnInput& input) {
  const api::Condition* const verified = FindVerified(input.restore.status);
  return input.pod_refused && verified != nullptr &&
         input.now - verified->last_transition.value_or(input.now) > kStartPatience;
}

// After a total loss the restore stops nothing, and a test would only lengthen the outage.
bool IsAfterTotalLoss(const ReturnInput& input) {
  const api::Labels& annotations = input.restore.meta.annotations;
  const auto found = annotations.find(std::string(api::kAnnotationTotalLoss));
  return found != annotations.end() && found->second == input.cluster->meta.uid &&
         !status::IsTrue(input.cluster->status.conditions, "Available") &&
         FindVerified(input.restore.status) == nullptr;
}

}  // namespace

std::optional<ReturnDecision> TryFirst(const ReturnInput& input) {
  const api::ReturnStatus& status = input.restore.status;
  // Otherwise its report would be taken for that of the next test restore.
  if (HasTestResult(status) && input.pod) return ReturnDecision{ReturnAction::kDeletePod, status};
  if (HasTestResult(status) || IsAfterTotalLoss(input)) return std::nullopt;
  const bool failed = HasFailedTest(status);
  if (!failed && IsRefusedForLong(input)) return EndUntested(input, input.pod_problem);
  if (!failed && IsStuck(input)) {
    return EndUntested(input, "its pod did not start: " + input.pod->problem);
  }
  ReturnDecision wait;
  const auto report = ReportOfStep(input, wait);
  if (report) return report->good ? Succeed(input, *report) : FailTrial(input, *report);
  if (failed) return wait;
  return Note(input, std::move(wait), ConditionStatus::kUnknown, kTrying,
              "the test restore is running");
}

std::optional<ReturnDecision> RenewTestRestore(const ReturnInput& input) {
  const auto& test = input.restore.status.test_restore;
  if (!test || !test->completion_time || IsUntested(input.restore.status)) return std::nullopt;
  if (test->approval == ApprovalOf(input.restore) &&
      input.now - *test->completion_time <= kTestResultLife) {
    return std::nullopt;
  }
  const std::string text = "the test restore runs again before any member is stopped";
  ReturnDecision again = BeInPhase(input, PhaseOfTest(input), text);
  again.status.test_restore->completion_time.reset();
  return Note(input, std::move(again), ConditionStatus::kUnknown, kTrying, text);
}

bool IsUntested(const api::ReturnStatus& status) {
  const api::Condition* const verified = FindVerified(status);
  return verified != nullptr && verified->reason == kNotTried;
}

bool HasFailedTest(const api::ReturnStatus& status) {
  const api::Condition* const verified = FindVerified(status);
  return verified != nullptr && verified->status == ConditionStatus::kFalse && !IsUntested(status);
}

std::string OutcomeOfTrial(const api::ReturnStatus& status) {
  if (!HasTestResult(status)) return "";
  if (IsUntested(status)) {
    return " NO test restore could run (" + FindVerified(status)->message +
           "): if the backup cannot be read, the cluster is down until you undo the restore.";
  }
  const api::TestRestoreStatus& test = *status.test_restore;
  return " A test restore of " + test.path + " passed" +
         (test.copy.empty() ? "" : ", from its copy in " + test.copy) + ".";
}

std::string TrialPodName(const api::EtcdRestore& restore) {
  return restore.meta.name + "-trial";
}

ReturnStep StepOfTrial(const ReturnInput& input) {
  ReturnStep step{TrialPodName(input.restore), {"verify", SourcePathOf(input)}, 0};
  AddMoment(PinnedSourceOf(input), step.command);
  if (input.source.size_bytes > 0)
    step.scratch_bytes = backup::RoomToRestore(input.source.size_bytes);
  return step;
}

}  // namespace quorate::controllers
