#include "server/apply/response_task.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"

namespace quorate::server::apply {

void ResponseTask::Open(std::uint32_t field) {
  CHECK(!lazy_);
  parts_.push_back({.kind = Kind::kOpen, .before = std::exchange(tail_, {}), .field = field});
}

void ResponseTask::Close() {
  CHECK(!parts_.empty());
  if (parts_.back().kind != Kind::kOpen) {
    parts_.push_back({.kind = Kind::kClose, .before = std::exchange(tail_, {})});
    return;
  }
  // The message has no range, so it is an ordinary field.
  fields::AppendText(parts_.back().before, parts_.back().field, tail_);
  tail_ = std::move(parts_.back().before);
  parts_.pop_back();
}

void ResponseTask::Add(std::unique_ptr<mvcc::RangeTask> range) {
  parts_.push_back({Kind::kRange, std::exchange(tail_, {}), std::move(range)});
}

void ResponseTask::SetHeader(std::string_view header) {
  fields::AppendText(out_, 1, header);
}

Result<bool> ResponseTask::Step(mvcc::ReadBudget& budget) {
  if (!measured_ && !TRY(Measure(budget))) return false;
  for (; next_ < parts_.size(); ++next_) {
    if (!TRY(Write(parts_[next_], budget))) return false;
  }
  out_ += std::exchange(tail_, {});
  std::size_t bytes = out_.size();
  if (lazy_) {
    for (const mvcc::LazyRecord& lazy : *lazy_) bytes += lazy.record.size();
  }
  if (bytes <= mvcc::kAnswerBytesMax) return true;
  return mvcc::AnswerTooLarge(bytes, mvcc::kAnswerBytesMax);
}

std::string ResponseTask::Take() {
  CHECK(!is_lazy());
  return std::move(out_);
}

std::unique_ptr<ByteSource> ResponseTask::TakeLazy() {
  CHECK(lazy_.has_value());
  return std::make_unique<mvcc::LazyResponse>(std::move(out_), std::move(*lazy_));
}

Result<bool> ResponseTask::Measure(mvcc::ReadBudget& budget) {
  for (; next_ < parts_.size(); ++next_) {
    Part& part = parts_[next_];
    if (part.kind != Kind::kRange) continue;
    if (!TRY(part.range->Measure(budget))) return false;
    part.bytes = part.range->bytes();
    range_bytes_ += part.bytes;
    spare_bytes_ += part.range->bytes_to_reserve() - part.bytes;
    // A sorted range holds its rows. Once the response is too large, only their size matters.
    if (range_bytes_ > std::min(range_bytes_max_, mvcc::kAnswerBytesMax)) part.range.reset();
  }
  TRY(Reserve());
  measured_ = true;
  next_ = 0;
  return true;
}

// Computes the sizes of the nested messages and of the whole response, and makes room for it.
Status ResponseTask::Reserve() {
  std::size_t total = out_.size();
  std::vector<Part*> open;
  for (Part& part : parts_) {
    total += part.before.size();
    if (part.kind == Kind::kOpen) {
      part.bytes = total;  // where the message begins, until it is closed
      open.push_back(&part);
    } else if (part.kind == Kind::kClose) {
      Part& message = *open.back();
      open.pop_back();
      message.bytes = total - message.bytes;
      total += fields::TextSize(message.bytes) - message.bytes;
      ++spare_bytes_;
    } else {
      total += part.bytes;
    }
  }
  total += tail_.size();
  if (range_bytes_ > range_bytes_max_) return mvcc::AnswerTooLarge(range_bytes_, range_bytes_max_);
  if (total > mvcc::kAnswerBytesMax) return mvcc::AnswerTooLarge(total, mvcc::kAnswerBytesMax);
  out_.reserve(total + spare_bytes_);
  return {};
}

Result<bool> ResponseTask::Write(Part& part, mvcc::ReadBudget& budget) {
  out_ += std::exchange(part.before, {});
  if (part.kind == Kind::kOpen) {
    fields::AppendLength(out_, part.field, part.bytes);
    open_.push_back({out_.size() - fields::VarintSize(part.bytes), out_.size()});
  } else if (part.kind == Kind::kClose) {
    // The message may be a little longer than measured. It moves only if its length needs one more
    // byte for that.
    const Length length = open_.back();
    open_.pop_back();
    std::string actual;
    fields::AppendVarint(actual, out_.size() - length.end);
    out_.replace(length.begin, length.end - length.begin, actual);
  } else {
    if (!TRY(part.range->Write(budget, &out_, lazy_ ? &*lazy_ : nullptr))) return false;
    part.range.reset();
  }
  return true;
}

}  // namespace quorate::server::apply
