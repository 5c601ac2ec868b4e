// The invariants of Raft, checked after every step of the search and of the random walks.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "tests/model/member.h"

namespace quorate::model {

inline constexpr std::size_t kMembersMax = 7;

// What the checks remember beside the members, and how much of a scenario's limits is used.
struct Past {
  std::vector<std::uint16_t> truth;    // term of each committed entry, by index
  std::vector<std::uint16_t> commits;  // term in which each entry was committed, by index
  std::vector<std::uint16_t> leaders;  // by term; 0: none yet
  std::vector<std::uint16_t> reads;    // the index that each read must at least see
  std::array<std::uint8_t, kMembersMax> crashes{};
  std::uint8_t proposals = 0;
  std::uint8_t changes = 0;
  std::uint8_t compactions = 0;
  std::uint8_t transfers = 0;

  std::string Bytes() const;
};

// The part of a member's state that the checks compare before and after a step.
struct Summary {
  bool leads = false;
  Term term;
  LogIndex committed;
  LogIndex last_index;
  Term last_term;
  std::uint32_t voters = 0;

  static Summary Of(const Member& member);
  bool operator==(const Summary&) const = default;
};

struct Transition {
  std::span<const Member* const> members;  // after the step; member n is at n - 1
  std::size_t at = 0;                      // the one that took the step
  Summary before;
  Event::Kind kind = Event::Kind::kDeliver;
  std::span<const server::raft::ReadState> reads;  // a context is a position in Past::reads
  std::span<const std::uint32_t> voter_sets;
};

// Returns the invariant that the step breaks, or nothing. Records new leaders and commits.
std::string Check(const Transition& step, Past& past);

}  // namespace quorate::model
