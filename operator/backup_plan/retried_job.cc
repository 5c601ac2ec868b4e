#include "operator/backup_plan/retried_job.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "backup/contract/contract.h"

namespace quorate::op::backup_plan {
namespace {

using std::chrono::seconds;

constexpr seconds kBlockedPause{30};

seconds BackoffAfter(std::int32_t attempt) {
  return std::min<seconds>(seconds(30) * (1 << std::clamp(attempt - 1, 0, 10)),
                           std::chrono::hours(6));
}

// A store can pass its check although a large backup does not fit, so even then some time passes
// between two attempts.
constexpr std::chrono::minutes kBackoffWithReadyStores{30};

Time NextAttempt(const JobInput& input) {
  const RetriedJob& job = input.job;
  if (!job.time) return input.now;
  const Time again = *job.time + BackoffAfter(job.attempt);
  if (!input.stores_ready_since || *input.stores_ready_since <= *job.time) return again;
  return std::min(again, std::max(*input.stores_ready_since, *job.time + kBackoffWithReadyStores));
}

// Whether this reason in a report of quoratectl is about the backup itself.
bool IsDamage(const std::string& reason) {
  return reason == backup_contract::kReasonBackupDamaged ||
         reason == backup_contract::kReasonBackupNotFound;
}

JobDecision Conclude(const RunPod& pod, RetriedJob job, Time now) {
  JobDecision decision;
  decision.action = RunAction::kDeletePod;
  decision.pod = pod.name;
  job.time = pod.finished.value_or(now);
  RunReport report = ReportOf(pod);
  if (report.good) {
    job.phase = JobPhase::kDone;
    job.reason.clear();
    job.message.clear();
    decision.report = std::move(report);
  } else {
    const bool confirmed = IsDamage(report.reason) && IsDamage(job.reason);
    job.phase = confirmed ? JobPhase::kFailed : JobPhase::kPending;
    job.reason = std::move(report.reason);
    job.message = std::move(report.message);
    if (!confirmed) decision.look_again = *job.time + BackoffAfter(job.attempt);
  }
  decision.job = std::move(job);
  return decision;
}

JobDecision Attempt(const JobInput& input, std::int32_t attempt) {
  JobDecision decision;
  decision.job = input.job;
  if (!input.blocked.empty()) {
    decision.job.phase = JobPhase::kPending;
    decision.job.message = input.blocked;
    decision.look_again = input.now + kBlockedPause;
    return decision;
  }
  decision.job.phase = JobPhase::kRunning;
  decision.job.attempt = attempt;
  decision.action = RunAction::kCreatePod;
  decision.pod = JobPodName(input.name, attempt);
  return decision;
}

}  // namespace

JobDecision DecideJob(const JobInput& input) {
  const RetriedJob& job = input.job;
  if (job.phase == JobPhase::kRunning) {
    if (!input.pod) return Attempt(input, std::max(job.attempt, 1));  // it vanished
    if (input.pod->ended()) return Conclude(*input.pod, job, input.now);
    JobDecision wait;
    wait.job = job;
    wait.job.message = input.pod->problem;
    return wait;
  }
  JobDecision idle;
  idle.job = job;
  if (input.pod) {
    idle.action = RunAction::kDeletePod;
    idle.pod = input.pod->name;
  }
  if (job.phase != JobPhase::kPending) return idle;
  const Time again = NextAttempt(input);
  if (input.now >= again) return Attempt(input, job.attempt + 1);
  idle.look_again = again;
  return idle;
}

std::string JobPodName(const std::string& name, std::int32_t attempt) {
  return attempt == 0 ? "" : name + "-" + std::to_string(attempt);
}

}  // namespace quorate::op::backup_plan
