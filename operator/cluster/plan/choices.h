// Choices: the plans with which a cluster can continue after it has lost its data or its quorum, or
// when it is created again.
//
// They come from the volumes and from the resolver's answers, and ranking.h orders them.
// The status lists them, and the rules Adopt, Recover and TotalLoss carry out the approved one
// (approval.h).
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/cluster/plan/plan.h"
#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Why the cluster cannot come back by itself. A member that is only not responding is no loss.
enum class Loss : std::uint8_t {
  kQuorum,  // too few voters have usable data
  kAllVolumes,
  kFailedRestore,
  kRecreated,        // a new EtcdCluster has earlier data (earlier_data.h)
  kFailedBootstrap,  // it cannot restore the newest state
};
std::optional<Loss> LossOf(const View& view);

// The backup stores that the choices depend on. kNamed: those that the cluster and its schedules
// name, with which its volumes or members are compared (other_copies.h). kAll: also those of its
// EtcdBackups, for the choices after a loss.
enum class StoresToAsk : std::uint8_t { kNone, kNamed, kAll };
StoresToAsk FindStoresToAsk(const View& view);
bool IsAskingStores(const View& view);

// An election, or an operator that has just started, looks like a loss for a few seconds.
bool IsLastingLoss(const View& view);

// The least loss first. Empty until every store has answered or failed to.
std::vector<api::Choice> LossChoices(const View& view);

// Makes `wait` ask the user to approve one of them. REQUIRES: there is a loss, or another copy
// keeps resumed members from serving.
Plan OfferChoices(const View& view, Plan wait);

// status.choices: these if `plan` waits for them, a pending update, the undo of a recovery, and the
// other copies that a serving cluster knows of.
std::vector<api::Choice> ListChoices(const View& view, const Plan& plan);

}  // namespace quorate::op::plan
