// LastFormerClient: tracks the clients that still use the old protocol while TLS is switched on or
// off.
//
// Thread: pure.
#pragma once

#include <optional>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Returns when such a client was last seen, including by members that have restarted since; nullopt
// if none was seen in the current phase.
std::optional<Time> LastFormerClient(const View& view);
// The status lists only clients that were connected at this time or later. Earlier ones include the
// operator itself, which used the old protocol until the phase began. With nullopt it lists all.
std::optional<Time> FormerClientsNamedFrom(const api::EtcdCluster& cluster);

}  // namespace quorate::op::plan
