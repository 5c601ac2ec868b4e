// DecideKeys: decides for an EtcdRestore of mode Keys or MissingKeys, which restores keys into the
// running cluster.
//
//   quoratectl backup put-back PATH --range --base64 BEGIN END ... --dry-run
//   quoratectl backup put-back PATH --range --base64 BEGIN END ... --planned-at=REVISION
//
// The first command runs in the pod NAME-compare and produces the plan. After the approval and the
// safety backup, the second one runs in the pod NAME-put-back. It skips keys that have changed
// since the plan. A failed pod is created again, and the new run continues where the last one
// stopped.
//
// MissingKeys adds --only-missing. Older CRDs, operators and images reject an unknown mode or flag.
// They would ignore a new field or variable, and then delete the later writes.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "operator/controllers/restore/restore_decision.h"
#include "operator/controllers/restore/restore_pod.h"

namespace quorate::op::controllers::restore {

// REQUIRES: api::RestoresKeys(); the cluster exists, and the spec is valid.
RestoreDecision DecideKeys(const RestoreInput& input);

// The command of the current step, without the restore point.
std::vector<std::string> CommandOfKeys(const RestoreInput& input);

// Whether the quoratectl in the cluster's image is too old for the restore's mode.
bool NeedsOperatorsImage(const RestoreInput& input);

}  // namespace quorate::op::controllers::restore
