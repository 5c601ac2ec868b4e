// DecideKeys: an EtcdRestore of mode Keys, which puts keys back while the cluster
// serves.
//
//   quoratectl backup put-back PATH --range --base64 BEGIN END ... --dry-run
//   quoratectl backup put-back PATH --range --base64 BEGIN END ... --planned-at=REVISION
//
// The first command runs in the pod NAME-compare and makes the plan. Once that is approved and the
// present state is backed up, the second one runs in the pod NAME-put-back. It leaves keys alone
// that have changed since the plan. A pod that fails is made again: a repeated run goes on where
// the last one ended.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "operator/controllers/restore/restore_decision.h"
#include "operator/controllers/restore/restore_pod.h"

namespace quorate::op::controllers::restore {

// REQUIRES: mode Keys; the cluster exists, and the spec is valid.
RestoreDecision DecideKeys(const RestoreInput& input);

// The pod of the present step.
std::string KeysPodName(const api::EtcdRestore& restore);
RestorePodStep KeysStep(const RestoreInput& input);

}  // namespace quorate::op::controllers::restore
