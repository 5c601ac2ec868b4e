#include "operator/backup_plan/run.h"

#include <algorithm>
#include <chrono>
#include <utility>

namespace quorate::op::backup_plan {

namespace {

using api::BackupPhase;
using std::chrono::seconds;

api::BackupStatus Failed(api::BackupStatus status, const std::string& reason,
                         const std::string& message, Time now) {
  status.phase = BackupPhase::kFailed;
  status.completion_time = now;
  status.reason = reason;
  status.message = message;
  return status;
}

// How long all attempts of a backup may take together.
api::Duration Patience(const api::BackupSpec& spec) {
  return (spec.deadline + seconds(300)) * (spec.retries + 1);
}

RetryPolicy PolicyOfRun(const api::EtcdBackup& backup) {
  return {backup.meta.name, seconds(10), seconds(300), backup::failure::JobKind::kBackup,
          backup.spec.retries};
}

void Complete(const RunReport& report, api::BackupStatus& status) {
  status.phase = BackupPhase::kCompleted;
  status.location = report.location;
  status.revision = report.revision;
  status.size_bytes = report.size_bytes;
  status.stored_bytes = report.stored_bytes;
  status.sha256 = report.sha256;
  status.cluster_id = report.cluster_id;
  status.member = report.member;
  status.server_version = report.server_version;
  if (!report.timeline.empty()) status.timeline = report.timeline;
  status.earlier_cluster_backup = report.earlier_cluster_backup;
  status.earlier_cluster_revision = report.newer_revision;
  status.earlier_cluster_time = report.newer_time;
  status.reason = "Completed";
}

}  // namespace

RunDecision DecideRun(const RunInput& input) {
  const api::EtcdBackup& backup = input.backup;
  api::BackupStatus status = backup.status;
  status.observed_generation = backup.meta.generation;
  const auto end = [&](api::BackupStatus last) {
    return RunDecision{CleanUpAction(input), "", std::move(last), {}};
  };
  if (status.phase == BackupPhase::kCompleted || status.phase == BackupPhase::kFailed)
    return end(status);
  const Time deadline = std::chrono::ceil<seconds>(
      status.start_time ? *status.start_time + Patience(backup.spec)
                        : backup.meta.created.value_or(input.now) + backup.spec.deadline);
  if (status.start_time && input.now > deadline) {
    const std::string last = status.message.empty() ? "" : ": " + status.message;
    return end(Failed(status, "DeadlineExceeded", "the attempts took too long" + last, input.now));
  }
  // A failed pod stays until the next attempt, so each pass reads its result again.
  const auto step =
      DecideJob(input, PolicyOfRun(backup),
                {BackupPhase::kRunning, status.attempt, {}, status.reason, status.message});
  const Attempts& job = step.status;
  status.reason = job.reason;
  status.message = job.message;
  if (job.phase == BackupPhase::kFailed)
    return end(Failed(status, job.reason, job.message, input.now));
  if (const auto report = ReportOf(input.pod); report && report->good) {
    Complete(*report, status);
    status.completion_time = job.time;
    return end(status);
  }
  if (step.action == RunAction::kCreatePod) {
    status.phase = BackupPhase::kRunning;
    status.attempt = job.attempt;
    if (!status.start_time) status.start_time = input.now;
    status.pod_name = step.pod;
    status.reason = "Running";
    if (job.attempt == 1) status.message.clear();
    return {step.action, step.pod, std::move(status), {}};
  }
  const bool is_blocked = job.phase == BackupPhase::kPending && step.action == RunAction::kNothing;
  if (is_blocked && input.now > deadline) {
    return end(Failed(status, "CouldNotStart",
                      "the backup could not start within spec.deadline: " + input.blocked,
                      input.now));
  }
  if (is_blocked) {
    status.phase = BackupPhase::kPending;
    status.reason = "Waiting";
  }
  return {RunAction::kNothing, "", std::move(status),
          step.look_again.value_or(deadline + seconds(1))};
}

JobDecision<api::CopyStatus> DecideCopy(const RunInput& input) {
  return DecideJob(input, {input.backup.meta.name + "-copy"},
                   input.backup.status.copy.value_or(Attempts{}));
}

bool IsCopyFinished(const api::EtcdBackup& backup) {
  if (!backup.spec.copy_store_ref) return true;
  const auto& status = backup.status.copy;
  return status && (status->phase == api::BackupPhase::kCompleted ||
                    status->phase == api::BackupPhase::kFailed);
}

std::string CopyPodName(const api::EtcdBackup& backup) {
  const auto& status = backup.status.copy;
  return status ? JobPodName(backup.meta.name + "-copy", status->attempt) : "";
}

}  // namespace quorate::op::backup_plan
