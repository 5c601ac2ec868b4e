// IsApproved: which of a cluster's plans (choices.h) the user has approved.
//
// This file supplies the terms of their IDs (operator/model/approval.h), and adapts the older
// forms:
//
// - quorate.dev/recover=UID and quorate.dev/undo-recovery=UID get the ID of the first such plan.
// - quorate.dev/recover=latest approves the first restore that is offered, once.
// - quorate.dev/recover=BACKUP approves that EtcdBackup and the archive that continues it, once.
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
