#include "operator/backup_plan/verification.h"

#include <utility>

#include "backup/contract/contract.h"
#include "operator/backup_plan/retried_job.h"

namespace quorate::op::backup_plan {
namespace {

using api::VerificationPhase;
using api::VerificationStatus;
using api::VerifyMode;

constexpr std::int64_t kWalAndMarginBytes = 256 << 20;

std::string NameOfVerification(const api::EtcdBackup& backup) {
  return backup.meta.name + "-verify";
}

bool HasResult(const VerificationStatus& status) {
  return status.phase == VerificationPhase::kPassed || status.phase == VerificationPhase::kFailed;
}

// Whether the last verification satisfies the mode that is requested now.
bool Satisfies(const std::optional<VerificationStatus>& status, VerifyMode requested) {
  if (!status) return requested == VerifyMode::kNone;
  if (requested == VerifyMode::kNone) return status->phase == VerificationPhase::kPassed;
  return HasResult(*status) && status->mode >= requested;
}

VerificationPhase VerificationPhaseOf(api::BackupPhase phase) {
  if (phase == api::BackupPhase::kCompleted) return VerificationPhase::kPassed;
  if (phase == api::BackupPhase::kFailed) return VerificationPhase::kFailed;
  return phase == api::BackupPhase::kRunning ? VerificationPhase::kRunning
                                             : VerificationPhase::kPending;
}

VerificationStatus StatusOf(VerifyMode mode, const Attempts& job, const JobState& pod) {
  VerificationStatus status{
      VerificationPhaseOf(job.phase), mode, job.attempt, job.time, "", job.reason, job.message};
  const auto report = ReportOf(pod);
  if (status.phase != VerificationPhase::kPassed || !report) return status;
  status.hash = report->hash;
  status.content_hash = report->content_hash;
  status.restored_until = report->restored_until;
  status.restore_seconds = report->restore_seconds;
  if (mode == VerifyMode::kChecksum) {
    status.reason = "ChecksumsMatch";
    status.message = "the backup's checksums match";
  } else {
    status.reason = "Restored";
    status.message = report->verified == backup_contract::kVerifiedByHashKv
                         ? "the test restore passed, and HashKV matches"
                         : "the test restore passed; HashKV was not compared, because the cluster "
                           "was compacted during the backup or runs an etcd older than 3.6";
  }
  return status;
}

}  // namespace

VerificationDecision DecideVerification(const RunInput& input) {
  const VerifyMode requested = RequestedMode(input.backup);
  const auto& before = input.backup.status.verification;
  if (Satisfies(before, requested)) return {CleanUpAction(input), "", before, {}};
  if (requested == VerifyMode::kNone) return {CleanUpAction(input), "", std::nullopt, {}};
  // A new verification continues the numbering of attempts, so that no pod name is reused.
  Attempts job{.attempt = before ? before->attempt : 0};
  if (before && before->mode == requested) {
    const bool runs = before->phase == VerificationPhase::kRunning;
    job = {runs ? api::BackupPhase::kRunning : api::BackupPhase::kPending, before->attempt,
           before->time, before->reason, before->message};
  }
  const auto step = DecideJob(input, {NameOfVerification(input.backup)}, std::move(job));
  return {step.action, step.pod, StatusOf(requested, step.status, input.pod), step.look_again};
}

VerifyMode RequestedMode(const api::EtcdBackup& backup) {
  return backup.status.damage_reported_time ? VerifyMode::kRestore : backup.spec.verify;
}

bool IsVerificationFinished(const api::EtcdBackup& backup) {
  return Satisfies(backup.status.verification, RequestedMode(backup));
}

std::string VerificationPodName(const api::EtcdBackup& backup) {
  const auto& status = backup.status.verification;
  return status ? JobPodName(NameOfVerification(backup), status->attempt) : "";
}

std::int64_t ScratchBytes(const api::EtcdBackup& backup) {
  const std::int64_t snapshot = backup.status.size_bytes;
  return RequestedMode(backup) == VerifyMode::kRestore ? DiskBytesToRestore(snapshot)
                                                       : kWalAndMarginBytes + snapshot;
}

std::int64_t DiskBytesToRestore(std::int64_t snapshot_bytes) {
  return kWalAndMarginBytes + snapshot_bytes * 5 / 2;
}

}  // namespace quorate::op::backup_plan
