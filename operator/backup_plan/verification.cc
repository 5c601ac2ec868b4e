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

// Both enums have the same order.
RetriedJob JobOf(const VerificationStatus& status) {
  return {static_cast<JobPhase>(status.phase), status.attempt, status.time, status.reason,
          status.message};
}

VerificationStatus StatusOf(VerifyMode mode, const JobDecision& decided) {
  const RetriedJob& job = decided.job;
  VerificationStatus status{static_cast<VerificationPhase>(job.phase),
                            mode,
                            job.attempt,
                            job.time,
                            decided.report.hash,
                            job.reason,
                            job.message,
                            decided.report.content_hash};
  if (!decided.report.good) return status;
  if (mode == VerifyMode::kChecksum) {
    status.reason = "ChecksumsMatch";
    status.message = "the backup's checksums match";
  } else {
    status.reason = "Restored";
    status.message = decided.report.verified == backup_contract::kVerifiedByHashKv
                         ? "the test restore passed, and HashKV matches"
                         : "the test restore passed; HashKV was not compared, because the cluster "
                           "was compacted during the backup or runs an etcd older than 3.6";
  }
  return status;
}

}  // namespace

VerificationDecision DecideVerification(const VerificationInput& input) {
  const VerifyMode requested = input.backup.spec.verify;
  const auto& before = input.backup.status.verification;
  const bool satisfied = Satisfies(before, requested);
  if (satisfied || requested == VerifyMode::kNone) {
    VerificationDecision idle;
    if (satisfied) idle.status = before;  // otherwise it was cancelled or has failed
    if (input.pod) idle.action = RunAction::kDeletePod;
    if (input.pod) idle.pod = input.pod->name;
    return idle;
  }
  RetriedJob job = before ? JobOf(*before) : RetriedJob{};
  if (before && (before->mode != requested || HasResult(*before))) {
    // A new verification. It continues the numbering of attempts, so that no pod name is reused.
    job = RetriedJob{};
    job.attempt = before->attempt;
  }
  JobDecision decided = DecideJob(
      {NameOfVerification(input.backup), std::move(job), input.pod, input.blocked, input.now});
  return {decided.action, decided.pod, StatusOf(requested, decided), decided.look_again};
}

bool IsVerificationFinished(const api::EtcdBackup& backup) {
  return Satisfies(backup.status.verification, backup.spec.verify);
}

std::string VerificationPodName(const api::EtcdBackup& backup) {
  const auto& status = backup.status.verification;
  return status ? JobPodName(NameOfVerification(backup), status->attempt) : "";
}

std::int64_t ScratchBytes(const api::EtcdBackup& backup) {
  const std::int64_t snapshot = backup.status.size_bytes;
  return backup.spec.verify == VerifyMode::kRestore ? DiskBytesToRestore(snapshot)
                                                    : kWalAndMarginBytes + snapshot;
}

std::int64_t DiskBytesToRestore(std::int64_t snapshot_bytes) {
  return kWalAndMarginBytes + snapshot_bytes * 5 / 2;
}

}  // namespace quorate::op::backup_plan
