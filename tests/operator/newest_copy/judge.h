// Judge: compares an answer of the resolver with the sets of writes that the copies have.
//
// The newest copy is the one that contains every other copy that nobody has given up. If there is
// none, the answer has no position, and its first side loses least. The planner must report other
// data to a cluster that lacks a wanted write, and none to a cluster that has every write.
//
// Limits: the product has three gaps, which the judge leaves out.
//   1. Until a cluster writes after a restore, a recovery or giving up, another folder that has all
//      of its writes may hide it, or make the answer ambiguous.
//   2. Two folders can be on one timeline, and one can write while the other writes too or replaces
//      the timeline. A later timeline or folder that inherits such a write does not show that.
//   3. The order of the sides may be wrong if there are more than two, or with such writes.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "tests/operator/newest_copy/copies.h"

namespace quorate::op::newest_copy {

struct Judgement {
  std::optional<std::string> failure{};
  std::vector<std::string> outcomes{};
};

Judgement Judge(const Copies& copies, const backup::archive::NewestStates& answer);

}  // namespace quorate::op::newest_copy
