// DecideTrial: decides how the proof of a completed backup goes on (spec.verify). It is an errand
// (errand.h): it is tried until it comes out.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/backup_kinds.h"
#include "backup/run.h"

namespace quorate::backup {

// The condition in which backups and returns report their trial.
inline constexpr std::string_view kVerified = "Verified";

struct TrialInput {
  api::EtcdBackup backup;     // REQUIRES: it is completed
  std::optional<RunPod> pod;  // the one that TrialPod() names
  std::string blocked;        // why no pod can start now, as a sentence; "": it can
  Time now;
};

struct TrialDecision {
  // As in RunDecision: a pod is created before `status` is written, and deleted after it.
  RunAction action = RunAction::kNothing;
  std::string pod;
  std::optional<api::VerificationStatus> status;
  std::optional<Time> look_again;
};

TrialDecision DecideTrial(const TrialInput& input);

// Whether the backup is proven as spec.verify asks, found damaged, or needs no proof.
bool IsTrialOver(const api::EtcdBackup& backup);

// The pod of the last attempt; "": there was none.
std::string TrialPod(const api::EtcdBackup& backup);

// The room that the proof needs on a disk at most: for the snapshot, and for a trial restore also
// for the data directory made from it.
std::int64_t ScratchBytes(const api::EtcdBackup& backup);
std::int64_t RoomToRestore(std::int64_t snapshot_bytes);

}  // namespace quorate::backup
