// DecideVerification: decides how the proof of a completed backup goes on (spec.verify). It is an
// errand (retried_job.h): it is tried until it comes out.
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

// The condition in which backups and returns report their trial.
inline constexpr std::string_view kVerified = "Verified";

struct VerificationInput {
  api::EtcdBackup backup;     // REQUIRES: it is completed
  std::optional<RunPod> pod;  // the one that VerificationPodName() names
  std::string blocked;        // why no pod can start now, as a sentence; "": it can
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

// Whether the backup is proven as spec.verify asks, found damaged, or needs no proof.
bool IsVerificationFinished(const api::EtcdBackup& backup);

// The pod of the last attempt; "": there was none.
std::string VerificationPodName(const api::EtcdBackup& backup);

// The room that the proof needs on a disk at most: for the snapshot, and for a trial restore also
// for the data directory made from it.
std::int64_t ScratchBytes(const api::EtcdBackup& backup);
std::int64_t DiskBytesToRestore(std::int64_t snapshot_bytes);

}  // namespace quorate::op::backup_plan
