// DecideRun, DecideCopy: decide the next step in taking an EtcdBackup, and in copying it.
//
// The attempts of a backup are limited in number and time. A failure that another attempt cannot
// cure (InvalidStore, for example a wrong region) ends it at once. A copy is retried until it has a
// result. No backup data passes through the operator.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/backup_plan/retried_job.h"

namespace quorate::op::backup_plan {

using RunDecision = JobDecision<api::BackupStatus>;
RunDecision DecideRun(const RunInput& input);

// REQUIRES: the backup is completed, and has spec.copyStoreRef.
JobDecision<api::CopyStatus> DecideCopy(const RunInput& input);

// Whether the copy has completed or failed, or none was requested.
bool IsCopyFinished(const api::EtcdBackup& backup);

// The name of the last attempt's pod; empty if there was no attempt.
std::string CopyPodName(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
