// Restore pod: the job (job_runner.h) that works for an EtcdRestore, and its retries.
//
//   NAME-trial      the test restore, into a scratch directory (test_restore.h)
//   NAME-compare    finds the keys that differ from the backup (restore_keys.h)
//   NAME-put-back   restores those keys
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/etcd_backup_store.h"
#include "operator/backup_plan/run.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/controllers/restore/restore_decision.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::restore {

std::string RestorePodName(const api::EtcdRestore& restore);

// Adds the command of the current step, and the restore's current approval as an annotation.
// REQUIRES: input.cluster exists, and the source can be used.
void AddRestoreStep(const RestoreInput& input, backup::JobSpec& job);

// The report of the current step's pod once it has exited. Until then, `wait` is the decision.
std::optional<backup_plan::RunReport> ReportOfStep(const RestoreInput& input,
                                                   RestoreDecision& wait);

// Replaces the failed pod after a pause, or fails the restore if that will not help.
RestoreDecision RetryOrFail(const RestoreInput& input, const backup_plan::RunReport& report);

}  // namespace quorate::op::controllers::restore
