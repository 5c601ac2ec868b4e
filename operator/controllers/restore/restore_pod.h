// RestorePodStep: the pod that works for an EtcdRestore: its current step, its spec and its report.
//
// It runs quoratectl, like the pods of backups (backup_pod.h).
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
#include "operator/controllers/restore/restore_decision.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::restore {

struct RestorePodStep {
  std::string pod;                   // its name
  std::vector<std::string> command;  // after "quoratectl backup"
  std::int64_t scratch_bytes = 0;    // as in BackupPodRequest
};

std::string RestorePodName(const api::EtcdRestore& restore);

// The pod has the restore's current approval as an annotation of the same name.
// REQUIRES: input.cluster exists, and the source can be used.
kube::Json MakeRestorePod(const RestoreInput& input, const api::EtcdBackupStore& store,
                          const std::string& default_repository, api::UserIds default_ids);

// The report of the current step's pod once it has exited. Until then, `wait` is the decision.
std::optional<backup_plan::RunReport> ReportOfStep(const RestoreInput& input,
                                                   RestoreDecision& wait);

// Whether every further attempt would fail in the same way.
bool IsFinalFailure(const backup_plan::RunReport& report);

// After a failure that may be temporary: replaces the pod after a pause.
RestoreDecision RetryStep(const RestoreInput& input, const backup_plan::RunReport& report);

}  // namespace quorate::op::controllers::restore
