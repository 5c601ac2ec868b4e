#include "operator/backup_plan/verification.h"

#include <utility>

#include "operator/backup_plan/retried_job.h"

namespace quorate::op::backup_plan {
namespace {

using api::VerificationPhase;
using api::VerificationStatus;
using api::VerifyMode;

constexpr std::int64_t kLogAndMore = 256 << 20;

std::string NameOfTrial(const api::EtcdBackup& backup) {
  return backup.meta.name + "-verify";
}

bool HasResult(const VerificationStatus& status) {
  return status.phase == VerificationPhase::kPassed || status.phase == VerificationPhase::kFailed;
}

// Whether the last proof answers what is asked now.
bool Answers(const std::optional<VerificationStatus>& status, VerifyMode asked) {
  if (!status) return asked == VerifyMode::kNone;
  if (asked == VerifyMode::kNone) return status->phase == VerificationPhase::kPassed;
  return HasResult(*status) && status->mode >= asked;
}

// The phases of both have the same order.
RetriedJob ErrandOf(const VerificationStatus& status) {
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
    status.message = "its checksums match";
  } else {
    status.reason = "Restored";
    status.message = decided.report.verified == "hashkv"
                         ? "it was restored, and HashKV matches"
                         : "it was restored; HashKV was not compared, because the cluster was "
                           "compacted while the backup was made, or runs an etcd before 3.6";
  }
  return status;
}

}  // namespace

VerificationDecision DecideVerification(const VerificationInput& input) {
  const VerifyMode asked = input.backup.spec.verify;
  const auto& before = input.backup.status.verification;
  const bool answered = Answers(before, asked);
  if (answered || asked == VerifyMode::kNone) {
    VerificationDecision rest;
    if (answered) rest.status = before;  // else it was given up, or has failed
    if (input.pod) rest.action = RunAction::kDeletePod;
    if (input.pod) rest.pod = input.pod->name;
    return rest;
  }
  RetriedJob job = before ? ErrandOf(*before) : RetriedJob{};
  if (before && (before->mode != asked || HasResult(*before))) {
    // A new proof. Its pods go on with the old numbers, so that none has the name of an old one.
    job = RetriedJob{};
    job.attempt = before->attempt;
  }
  JobDecision decided =
      DecideJob({NameOfTrial(input.backup), std::move(job), input.pod, input.blocked, input.now});
  return {decided.action, decided.pod, StatusOf(asked, decided), decided.look_again};
}

bool IsVerificationFinished(const api::EtcdBackup& backup) {
  return Answers(backup.status.verification, backup.spec.verify);
}

std::string VerificationPodName(const api::EtcdBackup& backup) {
  const auto& status = backup.status.verification;
  return status ? JobPodName(NameOfTrial(backup), status->attempt) : "";
}

std::int64_t ScratchBytes(const api::EtcdBackup& backup) {
  const std::int64_t snapshot = backup.status.size_bytes;
  return backup.spec.verify == VerifyMode::kRestore ? DiskBytesToRestore(snapshot)
                                                    : kLogAndMore + snapshot;
}

std::int64_t DiskBytesToRestore(std::int64_t snapshot_bytes) {
  return kLogAndMore + snapshot_bytes * 5 / 2;
}

}  // namespace quorate::op::backup_plan
