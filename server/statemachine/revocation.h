// RevokeWhileLeading: revokes an expired lease after confirming that this member is still the
// leader.
//
// A leader that was paused may see leases expire that its successor has renewed. So it first
// confirms its leadership with a majority.
//
// Thread: the raft+apply loop.
#pragma once

#include <span>

#include "foundation/base/ids.h"
#include "server/auth/tokens.h"
#include "server/lease/lessor.h"
#include "server/node/node.h"

namespace quorate::server::statemachine {

// Proposes the revocation, as root. A failure is only logged: the lease stays expired and is tried
// again.
void RevokeWhileLeading(node::Node& node, const auth::Tokens& tokens, LeaseId lease);

// A checkpoint that is lost only lets the lease live longer, so nothing waits for it.
void CheckpointWhileLeading(node::Node& node, std::span<const lease::LeaseCheckpoint> checkpoints);

}  // namespace quorate::server::statemachine
