// Store positions: the positions (backup/contract/position.h) of the states in a store.
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/archive/traces.h"
#include "backup/contract/position.h"

namespace quorate::backup::archive {

using TimelineRecords = std::vector<backup_contract::Timeline>;

// One record for each timeline, completed with what the store's other objects show: the cluster IDs
// that earlier releases left out, and the fork that the archiver has found after a recovery.
TimelineRecords CompleteRecords(const StoreContents& contents);

backup_contract::Position PositionOf(const TimelineRecords& records, const Trace& trace);

// The last revision of a timeline that the position descends from; 0: none.
std::int64_t LastInherited(const backup_contract::Position& position, const std::string& timeline,
                           const std::string& cluster_id);

}  // namespace quorate::backup::archive
