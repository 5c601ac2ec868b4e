// RestorePod: the pod that works for an EtcdRestore: its present step, how it is made, and what it
// has reported. It runs quoratectl, as the pods of backups do (backup_pod.h).
//
//   NAME-trial      restores the state in a scratch directory (test_restore.h)
//   NAME-compare    plans which keys are put back (restore_keys.h)
//   NAME-put-back   puts them back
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

// The report of the present step's pod, good or not; nullopt: `wait` says what happens meanwhile.
std::optional<backup_plan::RunReport> ReportOfStep(const RestoreInput& input,
                                                   RestoreDecision& wait);

// Whether every further attempt would fail in the same way.
bool IsFinalFailure(const backup_plan::RunReport& report);

// After a failure that another attempt may cure: a new pod follows after a pause.
RestoreDecision RetryStep(const RestoreInput& input, const backup_plan::RunReport& report);

}  // namespace quorate::op::controllers::restore
