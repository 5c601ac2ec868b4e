// FindBlockedDrain: the member that keeps its node from being drained.
//
// `kubectl drain` cordons a node and evicts its pods. The cluster's disruption budget refuses an
// eviction while the cluster can spare no member; the drain then waits, and says only that the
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
  std::string reason;       // sentence: which node, which member, and why
  std::string waiting_for;  // sentence: what lets the drain go on
};

// nullopt: no node with a member is cordoned, or its member can be evicted sooner or later without
// anybody's help.
std::optional<BlockedDrain> FindBlockedDrain(const View& view);

}  // namespace quorate::op::plan
