// Approval: which of a cluster's plans (choices.h) the user has approved.
//
// The annotation quorate.dev/approve names a plan by its ID. The ID covers what the user agrees to,
// so the approval lapses when the plan changes. This file is also the adapter for the older forms:
//
//   quorate.dev/update=ID            the same as quorate.dev/approve
//   quorate.dev/recover=UID          the value is replaced with the ID of the first plan that it
//   meets quorate.dev/undo-recovery=UID    the same quorate.dev/recover=latest       the first
//   restore that is offered, once quorate.dev/recover=BACKUP       that EtcdBackup and the archive
//   that continues it, once
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/step.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// The ID of a plan that changes the cluster's data. It is valid only until the next fork.
std::string PlanIdOf(const View& view, const api::Choice& choice);
bool IsApproved(const View& view, const std::string& id);
// How to approve the plan. The text ends with its ID.
std::string ApprovalHint(const View& view, const std::string& id);

// The values that may name an update (update_approval.h).
std::vector<std::string> UpdateApprovals(const Desired& desired);

// The annotation in which the cluster's UID approves whichever plan of this kind comes first.
std::optional<std::string> UnboundApproval(const View& view, api::ChoiceAction action);

// The names of the EtcdRestores that the current approvals have started, or would start.
std::vector<std::string> ApprovedRestoreNames(const View& view);
// The step for the approved restore or undo; nullopt: there is none.
std::optional<StartRestore> ApprovedRestore(const View& view,
                                            const std::vector<api::Choice>& choices);
StartRestore MakeStartRestore(std::string name, const api::Choice& choice);

// An annotation that must not wait for a later loss, now that the cluster has a quorum.
std::optional<std::string> OutdatedApproval(const View& view);

}  // namespace quorate::op::plan
