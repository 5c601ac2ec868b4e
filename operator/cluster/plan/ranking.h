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

// Why a store may have newer data than it offers, as sentences. REQUIRES: the same.
std::string StoreWarnings(const View& view);

}  // namespace quorate::op::plan
