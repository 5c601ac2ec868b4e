// DecideCopy: decides how a completed backup comes into its second store (spec.copyStoreRef). It is
// an errand (retried_job.h): it is tried until it comes out.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/backup_plan/run.h"

namespace quorate::op::backup_plan {

struct CopyInput {
  api::EtcdBackup backup;     // REQUIRES: it is completed
  std::optional<RunPod> pod;  // the one that CopyPodName() names
  std::string blocked;        // why no pod can start now, as a sentence; "": it can
  Time now;
  std::optional<Time> stores_ready_since{};  // since when both stores answer; nullopt: they do not
};

struct CopyDecision {
  // As in RunDecision: a pod is created before `status` is written, and deleted after it.
  RunAction action = RunAction::kNothing;
  std::string pod;
  std::optional<api::CopyStatus> status;
  std::optional<Time> look_again;
};

CopyDecision DecideCopy(const CopyInput& input);

// Whether the copy is complete, cannot be made, or is not wanted.
bool IsCopyFinished(const api::EtcdBackup& backup);

// The pod of the last attempt; "": there was none.
std::string CopyPodName(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
