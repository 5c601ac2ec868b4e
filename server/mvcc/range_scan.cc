#include "server/mvcc/range_scan.h"

#include <algorithm>

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kBacklogKeysMax = 256;
constexpr std::size_t kBacklogGrowth = 16;

}  // namespace

void RangeScan::Restart() {
  state_ = State::kNew;
  backlog_.reset();
}

void RangeScan::StopAt(const KeyState& key) {
  next_.assign(key.key());
  state_ = State::kStopped;
  backlog_.reset();
}

void RangeScan::Defer(const KeyState& key, bool needs_record, ReadBudget& budget) {
  if (backlog_ == nullptr) {
    RecordReader::Options options{.value_bytes_max = value_bytes_max_,
                                  .fills_cache = range_.single};
    if (value_bytes_max_ != SIZE_MAX && !range_.single) options.ahead_bytes = kAheadBytes;
    backlog_ = std::make_unique<Backlog>(store_, options);
  } else if (backlog_->keys.empty()) {
    backlog_->keys_max = std::min(backlog_->keys_max * kBacklogGrowth, kBacklogKeysMax);
  }
  backlog_->keys.push_back({key, needs_record});
  if (needs_record) backlog_->reader.Add(key, budget);
}

Result<std::optional<RangeScan::Backlog::Key>> RangeScan::TakeDeferred(ReadBudget& budget) {
  Backlog::Key key = backlog_->keys.front();
  if (key.needs_record) {
    while (!backlog_->records.Next()) {
      if (!TRY(backlog_->reader.Await(budget))) return std::optional<Backlog::Key>();
      backlog_->batch = backlog_->reader.Take();
      backlog_->records = fields::Reader(backlog_->batch);
    }
    const Record record = TRY(store_.DecodeStored(backlog_->records.text()));
    key.state = {key.state.entry,        key.state.stamp, true,
                 record.create_revision, record.version,  record.lease};
    key.value = record.value;
  }
  backlog_->keys.pop_front();
  return std::optional(key);
}

}  // namespace quorate::server::mvcc
