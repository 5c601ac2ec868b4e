// DecideCopy: decides the next step in copying a completed backup to spec.copyStoreRef.
//
// The copy is a RetriedJob (retried_job.h), so it is retried until it has a result.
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
  std::string blocked;        // why no pod can start now; empty if one can
  Time now;
  std::optional<Time> stores_ready_since{};  // nullopt: one of the two is not Ready
};

struct CopyDecision {
  // As in RunDecision: a pod is created before `status` is written, and deleted after it.
  RunAction action = RunAction::kNothing;
  std::string pod;
  std::optional<api::CopyStatus> status;
  std::optional<Time> look_again;
};

CopyDecision DecideCopy(const CopyInput& input);

// Whether the copy has completed or failed, or none was requested.
bool IsCopyFinished(const api::EtcdBackup& backup);

// The name of the last attempt's pod; empty if there was no attempt.
std::string CopyPodName(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
