// DecideVerification: decides the next step in verifying a completed backup (spec.verify).
//
// The verification is retried until it has a result (retried_job.h).
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/run.h"

namespace quorate::op::backup_plan {

// The condition in which an EtcdBackup or an EtcdRestore reports its verification.
inline constexpr std::string_view kVerified = "Verified";

using VerificationDecision = JobDecision<std::optional<api::VerificationStatus>>;
// REQUIRES: the backup is completed.
VerificationDecision DecideVerification(const RunInput& input);

// spec.verify, or Restore once a restore has reported damage.
api::VerifyMode RequestedMode(const api::EtcdBackup& backup);

// Whether the backup is verified as spec.verify requests, was found damaged, or needs no
// verification.
bool IsVerificationFinished(const api::EtcdBackup& backup);

// The name of the last attempt's pod; empty if there was no attempt.
std::string VerificationPodName(const api::EtcdBackup& backup);

// The most disk space that the verification needs: for the snapshot and, in a test restore, for the
// data directory built from it.
std::int64_t ScratchBytes(const api::EtcdBackup& backup);
std::int64_t DiskBytesToRestore(std::int64_t snapshot_bytes);

}  // namespace quorate::op::backup_plan
