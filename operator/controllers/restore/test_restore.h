// Test restore: restores the source of an in-place EtcdRestore in a scratch pod.
//
//   quoratectl backup verify PATH [--time=TIME | --revision=REVISION]
//
// No member is stopped until the exact backup, archive segments and keys have just been read. The
// first test restore makes the plan. It is repeated before the cluster gets its order, unless it
// started under the current approval and ended less than five minutes ago. The condition Verified
// and status.testRestore hold the result.
//
// A test restore that has failed blocks the restore until one passes. If none can run, for lack of
// resources or permissions, the plan says so, and only its ID approves it (restore_approval.h).
//
// Without TLS, it also fails if the operator could not log in to the restored data.
//
// The test restore also reports the hash of the restored keys. The first restored member is
// compared with it before clients reach that member (act/cluster_id.cc).
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>

#include "operator/controllers/restore/restore_decision.h"
#include "operator/controllers/restore/restore_pod.h"

namespace quorate::op::controllers::restore {

// Runs the test restore. Returns nullopt once it has a result, or if no member has data to protect.
// REQUIRES: mode InPlace with a source that can be used; the cluster exists.
std::optional<RestoreDecision> DecideTestRestore(const RestoreInput& input);
// Discards a result that is too old to stop members on. nullopt: it is recent enough.
std::optional<RestoreDecision> RenewTestRestore(const RestoreInput& input);

// Whether the result is that no test restore could run.
bool IsUntested(const api::EtcdRestoreStatus& status);
// Whether the last test restore that ran has failed.
bool HasFailedTest(const api::EtcdRestoreStatus& status);

// A sentence for the plan; "": there was no test restore.
std::string DescribeTestResult(const api::EtcdRestoreStatus& status);

}  // namespace quorate::op::controllers::restore
