// ResponseTask: a response that contains ranges, written in steps.
//
// First the caller describes the response: its fixed fields, its nested messages and its ranges.
// The steps then measure all ranges, refuse a response that is too large, and write it.
//
//   ResponseTask response;
//   response.Open(kResponses);
//   response.Add(TRY(store.StartRange(query)));
//   response.Close();
//   response.SetHeader(header);
//   if (TRY(response.Step(budget))) Send(response.Take());  // else step again in a later turn
//
// That is how the response to a write is made. A read calls Advance instead of Step, which lets it
// reserve memory first, and take the response in parts.
//
// Ownership: owns the ranges, so the store must outlive it.
// Errors: those of mvcc::RangeTask; AnswerTooLarge has the size of the whole response.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/byte_source.h"
#include "foundation/base/result.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/rope.h"
#include "server/mvcc/write_allowance.h"

namespace quorate::server::apply {

class ResponseTask {
 public:
  // range_bytes_max: a limit for all ranges together, beside gRPC's limit for the whole response.
  explicit ResponseTask(std::size_t range_bytes_max = SIZE_MAX)
      : range_bytes_max_(range_bytes_max) {}

  // The caller appends encoded fields to this.
  std::string& fields() { return tail_; }
  // What is added between these two calls is a nested message. REQUIRES: field < 16.
  void Open(std::uint32_t field);
  void Close();
  void Add(std::unique_ptr<mvcc::RangeTask> range);
  // Without ranges, fields() is the whole response but its header, and no step is needed.
  bool has_ranges() const { return !items_.empty(); }

  // REQUIRES: called once, before the first Step.
  void SetHeader(std::string_view header);
  // For a description that takes steps itself. `describe` returns true when it is complete.
  using Describe = std::function<Result<bool>(ResponseTask&, mvcc::ReadBudget&)>;
  void DescribeInSteps(Describe describe) { describe_ = std::move(describe); }

  // Writes the response into one string. Returns true when it is complete.
  Result<bool> Step(mvcc::ReadBudget& budget);
  // REQUIRES: the response is complete, and no part was taken.
  std::string Take();

  // What the caller must do before it calls Advance again.
  enum class Next : std::uint8_t {
    kContinue,
    kReserveSort,    // sort_bytes() is known
    kReserveOutput,  // size() and row_bytes_max() are known; the time for WriteInParts
    kSendPart,
    kRenewAllowance,  // all rows that the allowance covered have been taken
    kSendLast,        // the response is complete
  };
  Result<Next> Advance(mvcc::ReadBudget& budget);
  // About how much the reader pool reads ahead of the steps.
  void set_ahead_bytes(std::size_t bytes) { ahead_bytes_ = bytes; }
  void WriteInParts() { in_parts_ = true; }
  // For a response in parts. It has no limit until the caller sets one.
  mvcc::WriteAllowance& allowance() { return allowance_; }
  // Whether the allowance is exhausted, and rows are left.
  bool needs_allowance() const;
  // What was spent on the rows that have been written. Not valid for the last part.
  std::uint64_t written_position() const;
  // Takes what was written since the last call, without copying the buffers of the reader pool.
  std::unique_ptr<ByteSource> TakePart();

  // As in mvcc::RangeTask, for all ranges that are not written yet.
  bool holds_up_compaction() const;
  std::size_t detach_bytes() const;
  Result<bool> Detach(mvcc::ReadBudget& budget);

  std::size_t sort_bytes() const { return sort_bytes_; }
  std::size_t size() const { return size_; }
  std::size_t row_bytes_max() const { return row_bytes_max_; }
  std::size_t taken_bytes() const { return taken_bytes_; }
  bool is_flat() const { return out_.is_flat(); }  // Take copies nothing

 private:
  enum class Phase : std::uint8_t { kPrepare, kMeasure, kWrite };
  enum class Kind : std::uint8_t { kOpen, kClose, kRange };
  struct Item {
    Kind kind;
    std::string before;  // the fields between the previous item and this one
    std::unique_ptr<mvcc::RangeTask> range = nullptr;
    std::uint32_t field = 0;  // of kOpen
    std::size_t bytes = 0;    // the measured size of the message or range
  };
  struct Length {  // of an open message, in out_
    std::size_t begin;
    std::size_t end;
  };

  Result<bool> Prepare(mvcc::ReadBudget& budget);
  Result<bool> Measure(mvcc::ReadBudget& budget);
  Result<bool> WriteItems(mvcc::ReadBudget& budget);
  Status ComputeSizes();
  const mvcc::RangeTask* current_range() const;  // null if none is being written
  std::size_t written_bytes() const { return taken_bytes_ + out_.size(); }
  Result<bool> Write(Item& item, mvcc::ReadBudget& budget);

  std::size_t range_bytes_max_;
  std::vector<Item> items_;
  std::string tail_;  // the fields after the last item
  Describe describe_;
  Phase phase_ = Phase::kPrepare;
  std::size_t ahead_bytes_ = mvcc::RecordReader::kAheadBytesDefault;
  std::size_t range_bytes_ = 0;  // of the ranges that have been measured
  std::size_t spare_bytes_ = 0;  // that they may need beyond that
  std::size_t next_ = 0;         // the item that is being measured or written
  std::size_t size_ = 0;
  std::size_t sort_bytes_ = 0;
  std::size_t row_bytes_max_ = 0;
  bool in_parts_ = false;        // then the measured sizes are final
  std::size_t taken_bytes_ = 0;  // before out_
  mvcc::WriteAllowance allowance_;
  std::vector<Length> open_;
  mvcc::Rope out_;
};

}  // namespace quorate::server::apply
