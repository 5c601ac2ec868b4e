// RevokeWhileLeading: revokes an expired lease after confirming that this member is still the
// leader.
//
// A leader that was paused may see leases expire that its successor has renewed. So it first
// confirms its leadership with a majority.
//
// Thread: the raft+apply loop.
#pragma once

#include "foundation/base/ids.h"
#include "server/auth/tokens.h"
#include "server/node/node.h"

namespace quorate::server::statemachine {

// Proposes the revocation, as root. A failure is only logged: the lease stays expired and is tried
// again.
void RevokeWhileLeading(node::Node& node, const auth::Tokens& tokens, LeaseId lease);

}  // namespace quorate::server::statemachine
