// RangeScan: visits the keys of a range in order, in steps, as they were at one point of the
// history.
//
// The index may change between steps. The caller keeps compaction away from that point (ReadPin).
//
// Ownership: borrows the index and the texts of the range.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "foundation/base/result.h"
#include "server/mvcc/key_index.h"
#include "server/mvcc/read_budget.h"

namespace quorate::server::mvcc {

class RangeScan {
 public:
  RangeScan(const KeyIndex& index, const KeyRange& range, RevisionId at)
      : index_(index), range_(range), at_(at) {}

  // Calls visit(KeyState&), which returns a Result<bool>, until that is false or the budget is
  // spent. Returns true when the scan has ended.
  template <typename Visit>
  Result<bool> Step(ReadBudget& budget, Visit visit);
  void Restart() { state_ = State::kNew; }

  // Whether visit ended the scan, and the key for which it did.
  bool stopped() const { return state_ == State::kStopped; }
  const std::string& next() const { return next_; }

 private:
  enum class State { kNew, kPaused, kStopped, kEnded };
  static constexpr std::size_t kSeekCost = 8;

  template <typename Visit>
  Result<State> Walk(ReadBudget& budget, Visit& visit);

  const KeyIndex& index_;
  const KeyRange range_;
  const RevisionId at_;
  State state_ = State::kNew;
  std::string next_;
};

template <typename Visit>
Result<bool> RangeScan::Step(ReadBudget& budget, Visit visit) {
  if (state_ == State::kStopped || state_ == State::kEnded) return true;
  if (budget.spent()) return false;
  state_ = TRY(Walk(budget, visit));
  budget.Spend(kSeekCost);
  return state_ != State::kPaused;
}

template <typename Visit>
Result<RangeScan::State> RangeScan::Walk(ReadBudget& budget, Visit& visit) {
  const std::string_view from = state_ == State::kNew ? range_.begin : std::string_view(next_);
  for (auto cursor = index_.Seek(from); cursor.Valid(); cursor.Next()) {
    const std::string_view key = cursor.entry().key();
    if (range_.single ? key != range_.begin : !range_.unbounded && key >= range_.end) break;
    if (budget.spent()) {
      next_.assign(key);
      return State::kPaused;
    }
    // A key that does not exist at this point costs as much, because there may be millions.
    budget.Spend(1);
    budget.SpendOnBytes(key.size());
    std::optional<KeyState> state = index_.StateAt(cursor.entry(), at_);
    if (state && !TRY(visit(*state))) {
      next_.assign(key);
      return State::kStopped;
    }
    if (range_.single) break;
  }
  return State::kEnded;
}

}  // namespace quorate::server::mvcc
