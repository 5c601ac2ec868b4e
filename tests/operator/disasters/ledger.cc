#include "tests/operator/disasters/ledger.h"

#include <algorithm>

namespace quorate::op::disasters {

void Ledger::NoteState(const std::string& timeline, std::int64_t revision, WriteId state) {
  states_[{timeline, revision}].insert(state);
}

std::set<WriteId> Ledger::StatesAt(const std::string& timeline, std::int64_t revision) const {
  const auto found = states_.find({timeline, revision});
  return found == states_.end() ? std::set<WriteId>() : found->second;
}

bool Ledger::IsFork(std::int64_t revision, WriteId state) const {
  return std::ranges::count_if(states_, [&](const auto& noted) {
           return noted.first.second == revision && noted.second.contains(state);
         }) > 1;
}

void Ledger::GiveUp(WriteId other, WriteId kept) {
  const std::set<WriteId> was_given_up = given_up_;
  for (const WriteId write : WritesOf(other)) given_up_.insert(write);
  for (const WriteId write : WritesOf(kept)) {
    if (given_up_.erase(write) > 0 && was_given_up.contains(write)) revived_.insert(write);
  }
}

bool Ledger::HasRevivedWrites(WriteId state) const {
  return std::ranges::any_of(revived_,
                             [&](WriteId write) { return model_.Includes(state, write); });
}

bool Ledger::HasGivenUpWrites(WriteId state) const {
  return CountWanted(state) != WritesOf(state).size();
}

std::size_t Ledger::CountWanted(WriteId state) const {
  return FindMissing(0, state).size();
}

std::vector<WriteId> Ledger::FindMissing(WriteId state, WriteId other) const {
  std::vector<WriteId> missing = WritesOf(other);
  std::erase_if(missing, [&](WriteId write) {
    return given_up_.contains(write) || model_.Includes(state, write);
  });
  return missing;
}

std::vector<WriteId> Ledger::OwedUpTo(WriteId state) const {
  std::vector<WriteId> owed = WritesOf(state);
  std::erase_if(owed, [&](WriteId write) { return !owed_.contains(write); });
  return owed;
}

std::vector<WriteId> Ledger::WritesOf(WriteId state) const {
  std::vector<WriteId> writes;
  for (; state != 0; state = model_.ParentOf(state)) writes.push_back(state);
  std::ranges::reverse(writes);
  return writes;
}

}  // namespace quorate::op::disasters
