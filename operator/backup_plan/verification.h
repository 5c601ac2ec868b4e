// DecideVerification: decides the next step in verifying a completed backup (spec.verify).
//
// The verification is a RetriedJob (retried_job.h), so it is retried until it has a result.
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

struct VerificationInput {
  api::EtcdBackup backup;     // REQUIRES: it is completed
  std::optional<RunPod> pod;  // the one that VerificationPodName() names
  std::string blocked;        // why no pod can start now; empty if one can
  Time now;
};

struct VerificationDecision {
  // As in RunDecision: a pod is created before `status` is written, and deleted after it.
  RunAction action = RunAction::kNothing;
  std::string pod;
  std::optional<api::VerificationStatus> status;
  std::optional<Time> look_again;
};

VerificationDecision DecideVerification(const VerificationInput& input);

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
