#include "server/apply/response_task.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"

namespace quorate::server::apply {
namespace {

constexpr std::size_t kPartBytes = std::size_t{256} << 10U;

Error LargerThanAnnounced() {
  return {Code::kUnavailable, "etcdserver: the response is larger than announced; try again"};
}

}  // namespace

void ResponseTask::Open(std::uint32_t field) {
  items_.push_back({.kind = Kind::kOpen, .before = std::exchange(tail_, {}), .field = field});
}

void ResponseTask::Close() {
  CHECK(!items_.empty());
  if (items_.back().kind != Kind::kOpen) {
    items_.push_back({.kind = Kind::kClose, .before = std::exchange(tail_, {})});
    return;
  }
  // The message has no range, so it is an ordinary field.
  fields::AppendText(items_.back().before, items_.back().field, tail_);
  tail_ = std::move(items_.back().before);
  items_.pop_back();
}

void ResponseTask::Add(std::unique_ptr<mvcc::RangeTask> range) {
  items_.push_back({Kind::kRange, std::exchange(tail_, {}), std::move(range)});
}

void ResponseTask::SetHeader(std::string_view header) {
  fields::AppendText(out_.tail(), 1, header);
}

Result<bool> ResponseTask::Step(mvcc::ReadBudget& budget) {
  CHECK(!describe_);
  if (phase_ != Phase::kWrite) {
    if (!TRY(Measure(budget))) return false;
    out_.Reserve(size_ + spare_bytes_);
  }
  return WriteItems(budget);
}

Result<ResponseTask::Next> ResponseTask::Advance(mvcc::ReadBudget& budget) {
  if (phase_ == Phase::kPrepare) return TRY(Prepare(budget)) ? Next::kReserveSort : Next::kContinue;
  if (phase_ == Phase::kMeasure)
    return TRY(Measure(budget)) ? Next::kReserveOutput : Next::kContinue;
  if (TRY(WriteItems(budget))) return Next::kSendLast;
  if (!in_parts_) return Next::kContinue;
  if (needs_allowance() && current_range()->reading_bytes() == 0) {
    if (written_bytes() >= size_) return LargerThanAnnounced();
    return out_.size() > 0 ? Next::kSendPart : Next::kRenewAllowance;
  }
  // Only the last part may reach the announced size, because the client then takes the response as
  // complete.
  return out_.size() >= kPartBytes && written_bytes() < size_ ? Next::kSendPart : Next::kContinue;
}

const mvcc::RangeTask* ResponseTask::current_range() const {
  return phase_ == Phase::kWrite && next_ < items_.size() ? items_[next_].range.get() : nullptr;
}

bool ResponseTask::needs_allowance() const {
  const mvcc::RangeTask* range = current_range();
  return allowance_.exhausted() && range != nullptr && range->has_rows_left();
}

std::uint64_t ResponseTask::written_position() const {
  const mvcc::RangeTask* range = current_range();
  return allowance_.spent_bytes() - (range == nullptr ? 0 : range->reading_bytes());
}

Result<bool> ResponseTask::WriteItems(mvcc::ReadBudget& budget) {
  for (; next_ < items_.size(); ++next_) {
    if (!TRY(Write(items_[next_], budget))) return false;
  }
  out_.tail() += std::exchange(tail_, {});
  const std::size_t bytes = written_bytes();
  if (in_parts_ && bytes != size_) return LargerThanAnnounced();
  size_ = bytes;
  if (bytes <= mvcc::kAnswerBytesMax) return true;
  return mvcc::AnswerTooLarge(bytes, mvcc::kAnswerBytesMax);
}

std::string ResponseTask::Take() {
  CHECK(taken_bytes_ == 0);
  return std::move(out_).Flatten();
}

bool ResponseTask::holds_up_compaction() const {
  return std::ranges::any_of(items_, [](const Item& item) {
    return item.range != nullptr && item.range->holds_up_compaction();
  });
}

std::size_t ResponseTask::detach_bytes() const {
  std::size_t bytes = 0;
  for (const Item& item : items_) bytes += item.range == nullptr ? 0 : item.range->detach_bytes();
  return bytes;
}

Result<bool> ResponseTask::Detach(mvcc::ReadBudget& budget) {
  for (const Item& item : items_) {
    if (item.range != nullptr && !TRY(item.range->Detach(budget))) return false;
  }
  return true;
}

std::unique_ptr<ByteSource> ResponseTask::TakePart() {
  taken_bytes_ += out_.size();
  return std::make_unique<mvcc::Rope>(std::exchange(out_, {}));
}

Result<bool> ResponseTask::Prepare(mvcc::ReadBudget& budget) {
  if (describe_ && !TRY(describe_(*this, budget))) return false;
  describe_ = nullptr;
  for (; next_ < items_.size(); ++next_) {
    const Item& item = items_[next_];
    if (item.kind != Kind::kRange) continue;
    if (!TRY(item.range->MeasureSort(budget))) return false;
    sort_bytes_ += item.range->sort_bytes();
    item.range->MeasureExactly();  // gRPC sends the length before the first part
  }
  phase_ = Phase::kMeasure;
  next_ = 0;
  return true;
}

Result<bool> ResponseTask::Measure(mvcc::ReadBudget& budget) {
  for (; next_ < items_.size(); ++next_) {
    Item& item = items_[next_];
    if (item.kind != Kind::kRange) continue;
    if (!TRY(item.range->Measure(budget))) return false;
    item.bytes = item.range->bytes();
    range_bytes_ += item.bytes;
    row_bytes_max_ = std::max(row_bytes_max_, item.range->row_bytes_max());
    spare_bytes_ += item.range->bytes_to_reserve() - item.bytes;
    // A sorted range holds its rows. Once the response is too large, only their size matters.
    if (range_bytes_ > std::min(range_bytes_max_, mvcc::kAnswerBytesMax)) item.range.reset();
  }
  TRY(ComputeSizes());
  phase_ = Phase::kWrite;
  next_ = 0;
  return true;
}

// Computes the sizes of the nested messages and of the whole response.
Status ResponseTask::ComputeSizes() {
  std::size_t total = out_.size();
  std::vector<Item*> open;
  for (Item& item : items_) {
    total += item.before.size();
    if (item.kind == Kind::kOpen) {
      item.bytes = total;  // where the message begins, until it is closed
      open.push_back(&item);
    } else if (item.kind == Kind::kClose) {
      CHECK(!open.empty());
      Item& message = *open.back();
      open.pop_back();
      message.bytes = total - message.bytes;
      total += fields::TextSize(message.bytes) - message.bytes;
      ++spare_bytes_;
    } else {
      total += item.bytes;
    }
  }
  CHECK(open.empty());
  total += tail_.size();
  if (range_bytes_ > range_bytes_max_) return mvcc::AnswerTooLarge(range_bytes_, range_bytes_max_);
  if (total > mvcc::kAnswerBytesMax) return mvcc::AnswerTooLarge(total, mvcc::kAnswerBytesMax);
  size_ = total;
  return {};
}

Result<bool> ResponseTask::Write(Item& item, mvcc::ReadBudget& budget) {
  out_.tail() += std::exchange(item.before, {});
  if (item.kind == Kind::kOpen) {
    fields::AppendLength(out_.tail(), item.field, item.bytes);
    open_.push_back({out_.size() - fields::VarintSize(item.bytes), out_.size()});
  } else if (item.kind == Kind::kClose) {
    if (in_parts_) return true;
    // The message may be a little longer than measured. It moves only if its length needs one more
    // byte for that.
    const Length length = open_.back();
    open_.pop_back();
    std::string actual;
    fields::AppendVarint(actual, out_.size() - length.end);
    out_.Replace(length.begin, length.end - length.begin, actual);
  } else {
    if (!TRY(item.range->Write(budget, out_, ahead_bytes_, allowance_))) return false;
    item.range.reset();
  }
  return true;
}

}  // namespace quorate::server::apply
