// Judge: compares an answer of the resolver with the sets of writes that the copies have.
//
// The newest copy is the one that contains every other copy that nobody has given up. If there is
// none, the answer has no position, and its first side loses least. The planner must report other
// data to a cluster that lacks a wanted write, and none to a cluster that has every write.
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
