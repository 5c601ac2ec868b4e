// FindBlockedDrain: the member that blocks the drain of its node.
//
// `kubectl drain` cordons a node and evicts its pods. The cluster's PodDisruptionBudget rejects an
// eviction while the cluster cannot lose a member. The drain then waits, and reports only that the
// budget would be violated.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

struct BlockedDrain {
  std::string member;
  std::string reason;       // which node, which member, and why
  std::string waiting_for;  // what would unblock the drain
};

// Returns nullopt if no node with a member is cordoned, or its member will become evictable without
// user action.
std::optional<BlockedDrain> FindBlockedDrain(const View& view);

}  // namespace quorate::op::plan
