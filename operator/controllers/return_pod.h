// ReturnPod: the pod that works for an EtcdRestore: its present step, how it is made, and what it
// has reported. It runs quoratectl, as the pods of backups do (backup_pod.h).
//
//   NAME-trial      restores the state in a scratch directory (return_trial.h)
//   NAME-compare    plans which keys are put back (return_keys.h)
//   NAME-put-back   puts them back
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/store_kinds.h"
#include "backup/run.h"
#include "controllers/return_decision.h"
#include "kube/object.h"

namespace quorate::controllers {

struct ReturnStep {
  std::string pod;                   // its name
  std::vector<std::string> command;  // after "quoratectl backup"
  std::int64_t scratch_bytes = 0;    // as in BackupPodRequest
};

std::string ReturnPodName(const api::EtcdRestore& restore);

// The pod has the restore's current approval as an annotation of the same name.
// REQUIRES: input.cluster exists, and the source can be used.
kube::Json MakeReturnPod(const ReturnInput& input, const api::EtcdBackupStore& store,
                         const std::string& default_repository, api::UserIds default_ids);

// The report of the present step's pod, good or not; nullopt: `wait` says what happens meanwhile.
std::optional<backup::RunReport> ReportOfStep(const ReturnInput& input, ReturnDecision& wait);

// Whether every further attempt would fail in the same way.
bool IsFinalFailure(const backup::RunReport& report);

// After a failure that another attempt may cure: a new pod follows after a pause.
ReturnDecision RepeatStep(const ReturnInput& input, const backup::RunReport& report);

}  // namespace quorate::controllers
