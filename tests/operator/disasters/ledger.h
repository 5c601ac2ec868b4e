// Ledger: what the user is owed, from the clients' side alone.
//
// It records each acknowledged write of every site, which of them the user has given up, and which
// the stores must have by now. It never reads a store, a status or a warning.
//
// Ownership: borrows the model.
// Thread: one.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "tests/operator/disasters/data_model.h"

namespace quorate::op::disasters {

class Ledger {
 public:
  using WallTime = std::chrono::system_clock::time_point;

  explicit Ledger(const DataModel& model) : model_(model) {}

  // `time` is by the clock of the site that has accepted the write.
  void Acknowledge(WriteId write, WallTime time) { times_[write] = time; }
  // A database on this timeline had this state at this revision.
  void NoteState(const std::string& timeline, std::int64_t revision, WriteId state);
  // Several states if clusters with the same timeline have reached the revision.
  std::set<WriteId> StatesAt(const std::string& timeline, std::int64_t revision) const;
  // Whether several timelines have this state at this revision, as after a recovery.
  bool IsFork(std::int64_t revision, WriteId state) const;

  // The user keeps `kept`, and does without the writes that only `other` has.
  void GiveUp(WriteId other, WriteId kept);
  bool HasGivenUpWrites(WriteId state) const;
  bool HasRevivedWrites(WriteId state) const;  // that were given up, and later taken back
  // The number of its writes that nobody has given up. A state with more loses less.
  std::size_t CountWanted(WriteId state) const;
  // The writes of `other` that `state` lacks and that nobody has given up, the oldest first.
  std::vector<WriteId> FindMissing(WriteId state, WriteId other) const;
  WallTime TimeOf(WriteId write) const { return times_.at(write); }

  // From now on, a sound store must be able to restore this state.
  void Owe(WriteId state) { owed_.insert(state); }
  // Those among the ancestors of `state`, and the state itself.
  std::vector<WriteId> OwedUpTo(WriteId state) const;

 private:
  std::vector<WriteId> WritesOf(WriteId state) const;  // the oldest first

  const DataModel& model_;
  std::map<WriteId, WallTime> times_;
  std::map<std::pair<std::string, std::int64_t>, std::set<WriteId>> states_;
  std::set<WriteId> given_up_;
  std::set<WriteId> revived_;
  std::set<WriteId> owed_;
};

}  // namespace quorate::op::disasters
