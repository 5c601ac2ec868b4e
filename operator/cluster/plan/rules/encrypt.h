// LastFormerClient: what the status keeps of the clients that speak the way that is to end.
//
// Thread: pure.
#pragma once

#include <optional>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// When such a client was seen last, also by members that have been restarted since; nullopt: none
// was seen in the present phase.
std::optional<Time> LastFormerClient(const View& view);
// The status names only clients that were connected at this time or later. Earlier ones include
// the operator itself, which spoke the old way until the phase began. nullopt: it names all.
std::optional<Time> FormerClientsNamedFrom(const api::EtcdCluster& cluster);

}  // namespace quorate::op::plan
