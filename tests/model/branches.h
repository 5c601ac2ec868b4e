// Branches: more walks from the states that walks rarely reach.
//
// A fault that needs five unlikely things in a row is out of the reach of independent walks. So
// each pair of members is reduced to a situation: their roles, who is ahead in what, and whether a
// configuration change is under way. When a walk reaches a situation that has been seen only a few
// times, short walks branch off there, and these branch again.
//
// Thread: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

#include "tests/model/walk.h"

namespace quorate::model {

class Branches {
 public:
  // Runs the walk and its branches. Returns the first of them that breaks an invariant.
  std::optional<Walk> Run(Walk walk, std::size_t events);

  std::size_t situations() const { return seen_.size(); }
  std::size_t branches() const { return branches_; }

 private:
  bool Follow(Walk& walk, std::size_t events);
  bool IsRare(const Walk& walk);

  std::unordered_map<std::uint32_t, std::uint32_t> seen_;  // how many walks reached a situation
  std::vector<Walk> rare_;                                 // to branch from
  std::vector<std::uint32_t> reached_;                     // by the current walk; sorted
  std::size_t branches_ = 0;
};

}  // namespace quorate::model
