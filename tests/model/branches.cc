#include "tests/model/branches.h"

#include <algorithm>
#include <utility>

namespace quorate::model {
namespace {

constexpr std::uint32_t kRareBelow = 3;
constexpr std::size_t kBranchesOfEach = 8;
constexpr std::size_t kBranchEvents = 100;
constexpr std::size_t kEventsMax = 2000;  // a longer history only makes each step slower

// Packs small numbers into one.
class Digits {
 public:
  void Add(std::uint64_t digit, std::uint32_t base) {
    value_ = (value_ * base) + static_cast<std::uint32_t>(digit);
  }
  void Add(bool flag) { Add(flag ? 1 : 0, 2); }
  template <typename T>
  void AddOrder(const T& left, const T& right) {
    Add((left < right ? 1U : 0U) + (left <= right ? 1U : 0U), 3);
  }
  std::uint32_t value() const { return value_; }

 private:
  std::uint32_t value_ = 0;
};

void AddMember(const Member& member, Digits& digits) {
  const server::raft::Core& core = member.core();
  const bool follows = core.role() == server::raft::Role::kFollower;
  digits.Add(static_cast<std::uint64_t>(core.role()), 4);
  digits.Add(follows && core.leader().value != 0);
  digits.Add(follows && member.disk().hard_state.vote.value != 0);
  digits.Add(core.log().last().term == core.term());
}

// Of a configuration change that `one` holds as uncommitted: 1 if `other` knows that it is
// committed, and 2 if that happened in a term that `one` has not seen. Otherwise 0.
std::uint64_t LagInChange(const server::raft::Core& one, const server::raft::Core& other,
                          const Past& past) {
  const LogIndex change = one.log().LastConfChange(one.committed(), one.last_index(), 1);
  if (change.value == 0 || change > other.committed()) return 0;
  if (other.TermAt(change) != one.TermAt(change)) return 0;
  return Term{past.commits[change.value - 1]} > one.term() ? 2 : 1;
}

std::uint32_t Situation(const Member& first, const Member& second, const Past& past) {
  const server::raft::Core& one = first.core();
  const server::raft::Core& other = second.core();
  Digits digits;
  AddMember(first, digits);
  AddMember(second, digits);
  digits.AddOrder(one.term(), other.term());
  digits.Add(one.term() + 1 == other.term() || other.term() + 1 == one.term());
  digits.AddOrder(std::pair(one.log().last().term, one.last_index()),
                  std::pair(other.log().last().term, other.last_index()));
  digits.AddOrder(one.committed(), other.committed());
  digits.Add(LagInChange(one, other, past), 3);
  digits.Add(LagInChange(other, one, past), 3);
  digits.Add(one.config().voters().size() > 4);
  return digits.value();
}

}  // namespace

std::optional<Walk> Branches::Run(Walk walk, std::size_t events) {
  if (!Follow(walk, events)) return walk;
  while (!rare_.empty()) {
    const Walk from = std::move(rare_.back());
    rare_.pop_back();
    for (std::size_t i = 0; i < kBranchesOfEach; ++i) {
      Walk branch = from;
      branch.Turn(++branches_);
      if (!Follow(branch, kBranchEvents)) return branch;
    }
  }
  return std::nullopt;
}

bool Branches::Follow(Walk& walk, std::size_t events) {
  reached_.clear();
  for (std::size_t i = 0; i < events; ++i) {
    if (!walk.Run(1)) return false;
    if (walk.events() < kEventsMax && IsRare(walk)) rare_.push_back(walk);
  }
  return true;
}

bool Branches::IsRare(const Walk& walk) {
  const Member& moved = walk.last_moved();
  bool rare = false;
  for (const Member& other : walk.members()) {
    if (&other == &moved || !moved.core().config().IsVoter(other.core().id())) continue;
    const std::uint32_t situation = Situation(moved, other, walk.past());
    std::uint32_t& count = seen_[situation];
    if (count >= kRareBelow) continue;
    const auto place = std::ranges::lower_bound(reached_, situation);
    if (place != reached_.end() && *place == situation) continue;
    reached_.insert(place, situation);
    ++count;
    rare = true;
  }
  return rare;
}

}  // namespace quorate::model
