#include "operator/backup_plan/retried_job.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate::op::backup_plan {
namespace {

using api::BackupPhase;

constexpr std::chrono::seconds kBlockedPause{30};
// A store can pass its check although a large backup does not fit, so even then some time passes
// between two attempts.
constexpr std::chrono::minutes kBackoffWithReadyStores{30};

Time NextAttempt(const RunInput& input, const RetryPolicy& policy, const Attempts& job) {
  if (!job.time) return input.now;
  const Time again =
      *job.time + std::min(policy.first_pause * (1 << std::clamp(job.attempt - 1, 0, 10)),
                           policy.longest_pause);
  if (!input.stores_ready_since || *input.stores_ready_since <= *job.time) return again;
  return std::min(again, std::max(*input.stores_ready_since, *job.time + kBackoffWithReadyStores));
}

bool EndsJob(const RetryPolicy& policy, const Attempts& before, const std::string& reason) {
  namespace failure = backup::failure;
  const bool is_repeat = failure::RetryOf(policy.kind, before.reason) == failure::Retry::kOnce;
  return failure::IsFinal(policy.kind, reason, is_repeat) ||
         (policy.retries && before.attempt > *policy.retries);
}

JobDecision<Attempts> Attempt(const RunInput& input, const std::string& name, Attempts job,
                              std::int32_t attempt) {
  if (!input.blocked.empty()) {
    job.phase = BackupPhase::kPending;
    job.message = input.blocked;
    return {RunAction::kNothing, "", std::move(job), input.now + kBlockedPause};
  }
  job.phase = BackupPhase::kRunning;
  job.attempt = attempt;
  return {RunAction::kCreatePod, JobPodName(name, attempt), std::move(job), {}};
}

}  // namespace

JobDecision<Attempts> DecideJob(const RunInput& input, const RetryPolicy& policy, Attempts job) {
  const std::int32_t attempt = job.attempt;
  if (job.phase == BackupPhase::kRunning) {
    if (std::holds_alternative<JobAbsent>(input.pod)) {
      return Attempt(input, policy.name, std::move(job), std::max(attempt, 1));
    }
    const auto report = ReportOf(input.pod);
    if (!report) {
      const auto* running = std::get_if<JobRunning>(&input.pod);
      if (running != nullptr) job.message = running->problem;
      if (const auto* blocked = std::get_if<JobBlocked>(&input.pod)) job.message = blocked->message;
      // No watch reports a pull Secret that is created late.
      if (running != nullptr && !running->started && !running->problem.empty())
        return {RunAction::kNothing, "", std::move(job), input.now + kBlockedPause};
      return {RunAction::kNothing, "", std::move(job), {}};
    }
    const BackupPhase phase = report->good                           ? BackupPhase::kCompleted
                              : EndsJob(policy, job, report->reason) ? BackupPhase::kFailed
                                                                     : BackupPhase::kPending;
    job = {phase, attempt, report->finished.value_or(input.now), report->reason, report->message};
  }
  if (job.phase != BackupPhase::kPending) return {CleanUpAction(input), "", std::move(job), {}};
  const Time again = NextAttempt(input, policy, job);
  if (input.now < again) return {CleanUpAction(input), "", std::move(job), again};
  return Attempt(input, policy.name, std::move(job), attempt + 1);
}

RunAction CleanUpAction(const RunInput& input) {
  return std::holds_alternative<JobAbsent>(input.pod) ? RunAction::kNothing : RunAction::kDeletePod;
}

std::string JobPodName(const std::string& name, std::int32_t attempt) {
  return attempt == 0 ? "" : name + "-" + std::to_string(attempt);
}

}  // namespace quorate::op::backup_plan
