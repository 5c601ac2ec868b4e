// DegradedMessage: what is wrong with a cluster's members; the message of the condition Degraded.
//
// Thread: pure.
#pragma once

#include <string>

#include "operator/cluster/plan/view.h"
#include "operator/cluster/status/planned_downtime.h"

namespace quorate::op::status {

// A sentence; "": nothing is wrong. `adopts`: members without an EtcdMember are about to get one.
std::string DegradedMessage(const plan::View& view, const PlannedDowntime& downtime, bool adopts);

}  // namespace quorate::op::status
