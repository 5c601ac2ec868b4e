// RankChoices: puts restore points, the survivor and earlier PVCs into one order, by their
// positions (backup/contract/position.h), and notes the risks of each.
//
// Thread: pure.
#pragma once

#include <string>
#include <vector>

#include "operator/cluster/plan/choices.h"

namespace quorate::op::plan {

// The least loss first. REQUIRES: every store has answered or failed to.
std::vector<api::Choice> RankChoices(const View& view, Loss loss);

// The same for members that have resumed and have no clients yet: their own data, and the other
// copies (other_copies.h). REQUIRES: also a quorum.
std::vector<api::Choice> RankResumedData(const View& view);
// For a cluster that serves: a restore of each other copy. REQUIRES: it has a quorum.
std::vector<api::Choice> OfferOtherCopies(const View& view);

// Why a store may have newer data than it offers, as sentences. REQUIRES: the same.
std::string StoreWarnings(const View& view);

}  // namespace quorate::op::plan
