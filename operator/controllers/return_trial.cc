#include "controllers/return_trial.h"

#include <chrono>
#include <string_view>
#include <utility>

#include "backup/trial.h"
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
// Before the address of the second store, if the first one did not have the backup.
constexpr const char* kFromCopy = ", from its copy in ";
// How long its pod may wait for a node. A cluster whose nodes are full can still return.
constexpr std::chrono::minutes kStartPatience{5};

const api::Condition* FindVerified(const api::ReturnStatus& status) {
  return status::FindCondition(status.conditions, backup::kVerified);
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

ReturnDecision GoOnWithout(const ReturnInput& input, const std::string& why) {
  return Note(input,
              BeInPhase(input, ReturnPhase::kPending, "goes on without a trial: " + why,
                        input.pod ? ReturnAction::kDeletePod : ReturnAction::kNone),
              ConditionStatus::kFalse, kNotTried, why);
}

ReturnDecision Succeed(const ReturnInput& input, const backup::RunReport& report) {
  const std::string text = "it was restored in a trial, with revision " +
                           std::to_string(report.revision) +
                           (report.copy.empty() ? "" : kFromCopy + report.copy);
  ReturnDecision done =
      Note(input, BeInPhase(input, ReturnPhase::kPending, text, ReturnAction::kDeletePod),
           ConditionStatus::kTrue, "Restored", text);
  done.status.to_revision = report.revision;
  done.status.content_hash = report.content_hash;
  return done;
}

ReturnDecision FailTrial(const ReturnInput& input, const backup::RunReport& report) {
  const bool no_room =
      report.reason == "PodFailed" || report.reason == "DiskFull" || report.reason == "DiskFailed";
  if (no_room) return GoOnWithout(input, report.reason + ": " + report.message);
  const api::Condition* const before = FindVerified(input.restore.status);
  const bool damaged = report.reason == "BackupDamaged";
  const bool again = before != nullptr && before->reason == kDamagedOnce;
  if ((damaged && again) || report.reason == "InvalidArguments") {
    ReturnDecision end = GiveUp(
        input, report.reason.c_str(),
        "nothing was changed, because the earlier state cannot be restored: " + report.message +
            "; make another EtcdRestore");
    end.action = ReturnAction::kDeletePod;
    return Note(input, std::move(end), ConditionStatus::kFalse, report.reason, report.message);
  }
  ReturnDecision next = RepeatStep(input, report);
  const bool first_ends = damaged && next.action == ReturnAction::kDeletePod;
  return Note(input, std::move(next), ConditionStatus::kFalse,
              first_ends ? kDamagedOnce : report.reason, report.message);
}

// Whether the pod has waited for a node for too long.
bool IsStuck(const ReturnInput& input) {
  return input.pod && input.pod->phase == backup::RunPodPhase::kPending && input.pod->created &&
         input.now - *input.pod->created > kStartPatience;
}

}  // namespace

std::optional<ReturnDecision> TryFirst(const ReturnInput& input) {
  const api::Condition* const verified = FindVerified(input.restore.status);
  const bool over = verified != nullptr &&
                    (verified->status == ConditionStatus::kTrue || verified->reason == kNotTried);
  if (over || IsProven(input) || !status::IsTrue(input.cluster->status.conditions, "Available")) {
    return std::nullopt;
  }
  if (input.pod_refused) return GoOnWithout(input, input.pod_problem);
  if (IsStuck(input)) return GoOnWithout(input, "its pod did not start: " + input.pod->problem);
  ReturnDecision wait;
  const auto report = ReportOfStep(input, wait);
  if (report) return report->good ? Succeed(input, *report) : FailTrial(input, *report);
  if (verified != nullptr) return wait;
  return Note(input, std::move(wait), ConditionStatus::kUnknown, kTrying,
              "the earlier state is being restored in a trial");
}

bool IsProven(const ReturnInput& input) {
  const auto& source = input.restore.spec.source;
  return source && source->revision == 0 && !source->time && input.source.proven &&
         !input.source.content_hash.empty();
}

std::string OutcomeOfTrial(const api::ReturnStatus& status) {
  const api::Condition* const verified = FindVerified(status);
  if (verified == nullptr) return "";
  if (verified->status == ConditionStatus::kTrue) {
    const std::size_t copy = verified->message.find(kFromCopy);
    return " It was restored in a trial" +
           (copy == std::string::npos ? "" : verified->message.substr(copy)) + ".";
  }
  return " It was not restored in a trial first (" + verified->message + ").";
}

std::string TrialPodName(const api::EtcdRestore& restore) {
  return restore.meta.name + "-trial";
}

ReturnStep StepOfTrial(const ReturnInput& input) {
  ReturnStep step{TrialPodName(input.restore), {"verify", input.source.path}, 0};
  AddMoment(*input.restore.spec.source, step.command);
  if (input.source.size_bytes > 0)
    step.scratch_bytes = backup::RoomToRestore(input.source.size_bytes);
  return step;
}

}  // namespace quorate::controllers
