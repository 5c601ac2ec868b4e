#include "server/apply/response_task.h"

#include <algorithm>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/fields.h"

namespace quorate::server::apply {
namespace {

constexpr std::size_t kChunkBytes = std::size_t{1} << 20U;
// A chunk ends with the step that fills it.
constexpr std::size_t kChunkCapacity = kChunkBytes + kChunkBytes / 4;

}  // namespace

void ResponseTask::Open(std::uint32_t field) {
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
  const bool done = TRY(WriteParts(budget));
  if (!done && !pipelined()) return false;
  const std::size_t untaken = UntakenBytes();
  const std::size_t written = taken_bytes_ + untaken;
  if (done && !chunks_taken()) bytes_ = written;
  if (bytes_ > mvcc::kAnswerBytesMax) return mvcc::AnswerTooLarge(bytes_, mvcc::kAnswerBytesMax);
  // The client has been told the size, and would misread any other number of bytes.
  if (done ? written != bytes_ : written > bytes_) {
    return Error{Code::kInternal, "quorate: a stored record differs in size from its index entry"};
  }
  has_chunk_ = done ? chunks_taken() || !lazy_.empty() : untaken >= kChunkBytes;
  return done;
}

std::string ResponseTask::Take() {
  CHECK(!has_chunk_);
  return std::move(out_);
}

std::unique_ptr<ByteSource> ResponseTask::TakeChunk() {
  CHECK(has_chunk_);
  has_chunk_ = false;
  if (out_.size() < out_.capacity() / 2) out_.shrink_to_fit();
  auto chunk =
      std::make_unique<mvcc::LazyResponse>(std::exchange(out_, {}), std::exchange(lazy_, {}));
  taken_bytes_ += chunk->size();
  ReserveChunk();
  return chunk;
}

void ResponseTask::ReserveChunk() {
  out_.reserve(std::min(bytes_ - taken_bytes_, kChunkCapacity));
}

std::size_t ResponseTask::UntakenBytes() const {
  std::size_t bytes = out_.size();
  for (const mvcc::LazyRecord& lazy : lazy_) bytes += lazy.record.size();
  return bytes;
}

Result<bool> ResponseTask::Measure(mvcc::ReadBudget& budget) {
  for (; next_ < parts_.size(); ++next_) {
    Part& part = parts_[next_];
    if (part.kind != Kind::kRange) continue;
    if (!TRY(part.range->Measure(budget))) return false;
    part.bytes = part.range->bytes();
    exact_ = exact_ && part.range->exact();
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
  bytes_ = total;
  if (pipelined()) {
    ReserveChunk();
  } else {
    out_.reserve(total + spare_bytes_);
  }
  return {};
}

Result<bool> ResponseTask::WriteParts(mvcc::ReadBudget& budget) {
  for (; next_ < parts_.size(); ++next_) {
    if (!TRY(Write(parts_[next_], budget))) return false;
  }
  out_ += std::exchange(tail_, {});
  return true;
}

Result<bool> ResponseTask::Write(Part& part, mvcc::ReadBudget& budget) {
  out_ += std::exchange(part.before, {});
  if (part.kind == Kind::kOpen) {
    fields::AppendLength(out_, part.field, part.bytes);
    if (!pipelined()) open_.push_back({out_.size() - fields::VarintSize(part.bytes), out_.size()});
  } else if (part.kind == Kind::kClose) {
    if (!pipelined()) CloseMessage();
  } else {
    // CloseMessage needs all bytes of its message in out_.
    const bool lazy = chunks_allowed_ && open_.empty();
    if (!TRY(part.range->Write(budget, &out_, lazy ? &lazy_ : nullptr))) return false;
    part.range.reset();
  }
  return true;
}

// The message may be a little longer than measured. It moves only if its length needs one more byte
// for that.
void ResponseTask::CloseMessage() {
  const Length length = open_.back();
  open_.pop_back();
  std::string actual;
  fields::AppendVarint(actual, out_.size() - length.end);
  out_.replace(length.begin, length.end - length.begin, actual);
}

}  // namespace quorate::server::apply
