// Restore approval: whether an EtcdRestore may run, and the records that keep it from running
// twice.
//
// The annotation quorate.dev/approve names status.planID. That ID depends on the object's UID and
// on the exact restore point, so it approves one plan of one object. An approval in advance
// (model::RequestIdOf(), or the cluster's name as an older form) binds to the first plan that it
// meets, but only to that of a restore that was tested and has never run.
//
// A copy of a finished EtcdRestore that comes from Git has neither its UID nor its status. It is
// recognised by a key made from its name and spec, which is recorded in two places: in the
// cluster's history, and in a receipt in the backup store, which outlives the
// namespace.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/controllers/restore/restore_decision.h"
#include "operator/kube/object.h"
#include "operator/model/history.h"

namespace quorate::op::controllers::restore {

// The reason of the condition Complete while the approval has a value that does not count.
inline constexpr const char* kReasonInvalidApproval = "InvalidApproval";
inline constexpr const char* kReasonBlocked = "Blocked";

// The value of the approval annotation; empty if there is none.
std::string ApprovalOf(const api::EtcdRestore& restore);
bool IsApproved(const api::EtcdRestore& restore);
// Puts the plan and its ID into the status of `input`. Returns nullopt if it is approved, and else
// the decision to wait. REQUIRES: the cluster exists.
std::optional<RestoreDecision> SubmitPlan(RestoreInput& input, api::Choice plan);

// Waits for the cluster. The approval lapses, because the restore would discard more and more.
RestoreDecision Block(const RestoreInput& input, const std::string& obstacle);

// The value of status.planIDRequired as far as the EtcdCluster shows; empty if the cluster's name
// is a valid approval.
// REQUIRES: the cluster exists, and the restore has not begun to change it.
std::string WhyPlanIdIsRequired(const RestoreInput& input);
// Sets status.planIDRequired if the restore's pod has found the receipt of another EtcdRestore.
void NoteReceipt(const kube::Json& report, api::EtcdRestoreStatus& status);

// The key of the restore's receipt in a backup store.
std::string ReceiptKeyOf(const api::EtcdRestore& restore);
// The cluster's history with the start of this restore in it. REQUIRES: the cluster exists.
model::History HistoryWithStart(const RestoreInput& input);

}  // namespace quorate::op::controllers::restore
