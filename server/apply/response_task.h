// ResponseTask: a response that contains ranges, written in steps into one buffer.
//
// First the caller describes the response: its fixed fields, its nested messages and its ranges.
// The steps then measure all ranges, refuse a response that is too large, and write everything else
// once, in its final place.
//
//   ResponseTask response;
//   response.Open(kResponses);
//   response.Add(TRY(store.StartRange(query)));
//   response.Close();
//   response.SetHeader(header);
//   if (TRY(response.Step(budget))) Send(response.Take());  // else step again in a later turn
//
// Ownership: owns the ranges, so the store must outlive it.
// Errors: those of mvcc::RangeTask; AnswerTooLarge has the size of the whole response.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/byte_source.h"
#include "foundation/base/result.h"
#include "server/mvcc/lazy_response.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/read_budget.h"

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
  bool has_ranges() const { return !parts_.empty(); }

  // REQUIRES: called once, before the first Step.
  void SetHeader(std::string_view header);
  // Returns true when the response is complete.
  Result<bool> Step(mvcc::ReadBudget& budget);
  // REQUIRES: the last Step returned true, and the response is not lazy.
  std::string Take();

  // Lets the response refer to cached records instead of copying them. REQUIRES: no Open.
  void AllowLazy() { lazy_.emplace(); }
  bool is_lazy() const { return lazy_ && !lazy_->empty(); }
  // REQUIRES: the last Step returned true, and the response is lazy.
  std::unique_ptr<ByteSource> TakeLazy();

 private:
  enum class Kind : std::uint8_t { kOpen, kClose, kRange };
  struct Part {
    Kind kind;
    std::string before;  // the fields between the previous part and this one
    std::unique_ptr<mvcc::RangeTask> range = nullptr;
    std::uint32_t field = 0;  // of kOpen
    std::size_t bytes = 0;    // the measured size of the message or range
  };
  struct Length {  // of an open message, in out_
    std::size_t begin;
    std::size_t end;
  };

  Result<bool> Measure(mvcc::ReadBudget& budget);
  Status Reserve();
  Result<bool> Write(Part& part, mvcc::ReadBudget& budget);

  std::size_t range_bytes_max_;
  std::vector<Part> parts_;
  std::string tail_;  // the fields after the last part
  bool measured_ = false;
  std::size_t range_bytes_ = 0;  // of the ranges that have been measured
  std::size_t spare_bytes_ = 0;  // that they may need beyond that
  std::size_t next_ = 0;         // the part that is being measured or written
  std::vector<Length> open_;
  std::string out_;
  std::optional<mvcc::LazyRecords> lazy_;  // what out_ leaves out; nullopt: it must be complete
};

}  // namespace quorate::server::apply
