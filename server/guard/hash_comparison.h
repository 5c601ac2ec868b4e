// HashComparison: when a difference between two members' HashKV is evidence of corruption.
//
// Thread: any; pure.
#pragma once

#include <cstdint>
#include <optional>

#include "foundation/base/result.h"
#include "server/guard/majority_vote.h"
#include "server/guard/peer_json.h"
#include "server/mvcc/hash_task.h"

namespace quorate::server::guard {

enum class HashSource : std::uint8_t { kStoredRows, kCompaction };

// Fails if two healthy members could differ in this way. `source` is that of `own`.
Status CheckComparable(const mvcc::HashTask::Hash& own, HashSource source,
                       const HashKvAnswer& theirs);

// Whether `vote` finds the difference that the previous measurement found. The two may be of
// different revisions, so their hashes do not matter.
bool RepeatsDifference(const std::optional<MajorityVote>& previous, const MajorityVote& vote);

}  // namespace quorate::server::guard
