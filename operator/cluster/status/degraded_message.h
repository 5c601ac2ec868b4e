// DegradedMessage: what is wrong with a cluster's members, for the Degraded condition.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/planned_downtime.h"

namespace quorate::op::status {

// Returns "" if nothing is wrong. `adopts` says that members without an EtcdMember are about to get
// one.
std::string DegradedMessage(const plan::View& view, const PlannedDowntime& downtime, bool adopts);

}  // namespace quorate::op::status
