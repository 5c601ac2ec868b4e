// RangeScan: visits the keys of a range in order, in steps, as they were at one point of the
// history.
//
// The index may change between steps. The caller keeps compaction away from that point (ReadPin).
//
// A visitor may need the records of some keys. The scan then runs ahead of the visitor, while the
// reader pool fetches them.
//
// Ownership: borrows the store and the texts of the range.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "foundation/base/fields.h"
#include "foundation/base/result.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/record_reader.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

class RangeScan {
 public:
  // The visitor sees only the first value_bytes_max of a value. The scan holds about
  // kAheadBytes of them, or RecordReader::kAheadBytesDefault if they are whole.
  static constexpr std::size_t kAheadBytes = std::size_t{16} << 10U;
  RangeScan(Store& store, const KeyRange& range, RevisionId at, std::size_t value_bytes_max)
      : store_(store), range_(range), at_(at), value_bytes_max_(value_bytes_max) {}

  // Calls visit(key, value), which returns a Result<bool>, until that is false or the budget is
  // spent. If needs_record(key), the key is complete and has its value; else the value is empty.
  // Returns true when the scan has ended.
  template <typename NeedsRecord, typename Visit>
  Result<bool> Step(ReadBudget& budget, NeedsRecord needs_record, Visit visit);
  // For the visitor: ends the step after this key.
  void Pause() { paused_ = true; }
  void Restart();

  // Whether visit ended the scan, and the key for which it did.
  bool stopped() const { return state_ == State::kStopped; }
  const std::string& next() const { return next_; }

 private:
  enum class State : std::uint8_t { kNew, kWalking, kStopped, kEnded };
  static constexpr std::size_t kSeekCost = 8;

  // The keys that the walk has passed, and the visitor has not.
  struct Backlog {
    struct Key {
      KeyState state;
      bool needs_record;
      std::string_view value = {};
    };
    Backlog(Store& store, const RecordReader::Options& options) : reader(store, options) {}
    bool full() const { return keys.size() >= keys_max || reader.full(); }

    RecordReader reader;
    std::deque<Key> keys;
    std::size_t keys_max = 1;  // grows, because the first key often ends a compare
    std::string batch;
    fields::Reader records{{}};  // of the batch
  };

  template <typename NeedsRecord, typename Visit>
  Status Walk(ReadBudget& budget, NeedsRecord& needs_record, Visit& visit);
  bool has_backlog() const { return backlog_ != nullptr && !backlog_->keys.empty(); }
  void Defer(const KeyState& key, bool needs_record, ReadBudget& budget);
  // nullopt: the step must wait for its record. The value is valid until the next call.
  Result<std::optional<Backlog::Key>> TakeDeferred(ReadBudget& budget);
  void StopAt(const KeyState& key);

  Store& store_;
  const KeyRange range_;
  const RevisionId at_;
  const std::size_t value_bytes_max_;
  State state_ = State::kNew;
  bool paused_ = false;
  std::string next_;
  std::unique_ptr<Backlog> backlog_;
};

template <typename NeedsRecord, typename Visit>
Result<bool> RangeScan::Step(ReadBudget& budget, NeedsRecord needs_record, Visit visit) {
  for (paused_ = false; !paused_;) {
    if (has_backlog()) {
      const std::optional<Backlog::Key> key = TRY(TakeDeferred(budget));
      if (!key) return false;
      if (!TRY(visit(key->state, key->value))) StopAt(key->state);
    } else if (state_ == State::kStopped || state_ == State::kEnded) {
      backlog_.reset();
      return true;
    } else {
      if (budget.spent()) return false;
      TRY(Walk(budget, needs_record, visit));
      budget.Spend(kSeekCost);
      if (has_backlog()) backlog_->reader.Flush(budget);
    }
  }
  return false;
}

template <typename NeedsRecord, typename Visit>
Status RangeScan::Walk(ReadBudget& budget, NeedsRecord& needs_record, Visit& visit) {
  const KeyIndex& index = *store_.index_;
  const std::string_view from = state_ == State::kNew ? range_.begin : std::string_view(next_);
  for (auto cursor = index.Seek(from); cursor.Valid(); cursor.Next()) {
    const std::string_view key = cursor.entry().key();
    if (range_.single ? key != range_.begin : !range_.unbounded && key >= range_.end) break;
    if (budget.spent() || paused_ || (has_backlog() && backlog_->full())) {
      next_.assign(key);
      state_ = State::kWalking;
      return {};
    }
    // A key that does not exist at this point costs as much, because there may be millions.
    budget.Spend(1);
    budget.SpendOnBytes(key.size());
    if (const std::optional<KeyState> state = index.StateAt(cursor.entry(), at_)) {
      if (const bool needs = needs_record(*state); needs || has_backlog()) {
        Defer(*state, needs, budget);
      } else if (!TRY(visit(*state, std::string_view()))) {
        StopAt(*state);
        return {};
      }
    }
    if (range_.single) break;
  }
  state_ = State::kEnded;
  return {};
}

}  // namespace quorate::server::mvcc
