// RevokeWhileLeading: ends an expired lease, once it is certain that this member still leads.
//
// A leader that was held up may see leases expire that its successor has renewed. So it first asks
// a majority whether it leads.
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
