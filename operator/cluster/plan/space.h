// Space: why a cluster takes no writes, when the alarm NOSPACE is raised.
//
// A member raises the alarm when a write would exceed the store's quota, or when its volume is
// nearly full. The alarm stays until somebody disarms it.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "operator/cluster/plan/view.h"

namespace quorate::op::plan {

// Whether the server, or any member's server, reports this alarm: "NOSPACE" or "CORRUPT".
bool HasAlarm(const ServerFacts& server, std::string_view alarm);
bool HasAlarm(const View& view, std::string_view alarm);
bool HasSpaceAlarm(const View& view);

// The volume claims with too little free space for writes, separated by commas; "": none is known.
std::string FullVolumes(const View& view);
// Whether every member has told how much free space its volume has.
bool KnowsFreeSpace(const View& view);

// Whether the store is so near its quota that the next writes would raise the alarm again.
bool IsStoreFull(const View& view);
// The revision of the store; 0: no member answers.
std::int64_t RevisionOf(const View& view);

}  // namespace quorate::op::plan
