// Restore candidates: the stores' restore points as choices, each with the loss that it states.
//
// REQUIRES: every store has answered or failed to.
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>

#include "operator/cluster/plan/candidate.h"

namespace quorate::op::plan {

// The newest revision of the current timeline that was ever stored. The status remembers it for a
// store that cannot be read.
std::int64_t NewestStoredRevision(const View& view);
// nullopt: they are so far apart that a restore lies between them.
std::optional<std::int64_t> RevisionsBetween(std::int64_t revision, std::int64_t newest);

// `newest` is the revision from which the discarded ones are counted.
Candidate RestoreCandidate(const View& view, const StoreAnswer& answer,
                           const backup_contract::RestorePoint& point, std::int64_t newest);
// Merges the resolver's answers, and keeps the order of each.
Candidates RestoreCandidates(const View& view, std::int64_t newest);

// A continued cluster takes a copy by itself only if no store has anything else.
bool LacksStoredWrites(const View& view, const Candidate& restore);

}  // namespace quorate::op::plan
