// Complaint: what is wrong with a cluster's members; the message of the condition Degraded.
//
// Thread: pure.
#pragma once

#include <string>

#include "plan/view.h"
#include "status/planned_downtime.h"

namespace quorate::status {

// A sentence; "": nothing is wrong. `adopts`: members without an EtcdMember are about to get one.
std::string Complaint(const plan::View& view, const PlannedDowntime& downtime, bool adopts);

}  // namespace quorate::status
