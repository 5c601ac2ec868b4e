// Space: why a cluster with a NOSPACE alarm rejects writes.
//
// A member raises the alarm when a write would exceed the database quota, or when its volume is
// nearly full. The alarm stays until it is disarmed.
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

// Returns the PVCs that are known to have too little free space for writes, separated by commas.
std::string FullVolumes(const View& view);
// Whether every member has reported the free space on its volume.
bool KnowsFreeSpace(const View& view);

// Whether the database is so close to its quota that the next writes would raise the alarm again.
bool IsStoreFull(const View& view);
bool FillsQuota(std::int64_t bytes, std::int64_t quota_bytes);  // by the same measure
// Returns the spec fields that would raise the quota, such as "config.quotaBackend".
std::string QuotaFieldsOf(const api::ClusterSpec& spec);
// Returns "; the largest prefixes are ..." if they are known, otherwise "".
std::string DescribeLargestPrefixes(const View& view);
// Returns the current revision, or 0 if no member responds.
std::int64_t RevisionOf(const View& view);

}  // namespace quorate::op::plan
