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
// A large response whose size is exact can be taken in parts while it is written.
//
// Ownership: owns the ranges, so the store must outlive it.
// Errors: those of mvcc::RangeTask; AnswerTooLarge has the size of the whole response.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/byte_source.h"
#include "foundation/base/result.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/rope.h"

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
  // As in mvcc::RangeTask, for all ranges.
  Result<bool> MeasureSort(mvcc::ReadBudget& budget);
  std::size_t sort_bytes() const { return sort_bytes_; }
  // The first part of Step, which allocates nothing for the response. Returns true when size() and
  // in_parts() are known.
  Result<bool> Measure(mvcc::ReadBudget& budget);
  // Returns true when the response is complete.
  Result<bool> Step(mvcc::ReadBudget& budget);
  // REQUIRES: the last Step returned true, and no part was taken.
  std::string Take();

  // Keeps the buffers of the reader threads, instead of copying them into one string. TakePart then
  // takes a response that is not flat. REQUIRES: called before the first Step.
  void AllowPieces() { allows_pieces_ = true; }
  bool is_flat() const { return out_.is_flat(); }
  // About how much the reader pool reads ahead of the steps.
  void set_ahead_bytes(std::size_t bytes) { ahead_bytes_ = bytes; }

  // Lets a large response be taken in parts. REQUIRES: called before the first Step.
  void AllowParts() { allows_parts_ = allows_pieces_ = true; }
  // Whether enough is written for a part that is not the last one.
  bool part_ready() const;
  // Takes what was written since the last call. REQUIRES: part_ready(), or the last Step returned
  // true.
  std::unique_ptr<ByteSource> TakePart();
  bool in_parts() const { return in_parts_; }
  std::size_t taken_bytes() const { return taken_bytes_; }
  bool part_taken() const { return taken_bytes_ > 0; }
  std::size_t size() const { return size_; }  // as measured

 private:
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

  Status ComputeSizes();
  std::size_t written_bytes() const { return taken_bytes_ + out_.size(); }
  Result<bool> Write(Item& item, mvcc::ReadBudget& budget);

  std::size_t range_bytes_max_;
  std::vector<Item> items_;
  std::string tail_;  // the fields after the last item
  bool measured_ = false;
  bool allows_pieces_ = false;
  std::size_t ahead_bytes_ = mvcc::RecordReader::kAheadBytesDefault;
  std::size_t range_bytes_ = 0;  // of the ranges that have been measured
  std::size_t spare_bytes_ = 0;  // that they may need beyond that
  std::size_t next_ = 0;         // the item that is being measured or written
  std::size_t size_ = 0;
  std::size_t sort_bytes_ = 0;
  bool allows_parts_ = false;
  bool in_parts_ = false;        // then the measured sizes are final
  std::size_t taken_bytes_ = 0;  // before out_
  std::vector<Length> open_;
  mvcc::Rope out_;
};

}  // namespace quorate::server::apply
