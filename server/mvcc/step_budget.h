// StepBudget: how much one step of a long task may do before the loop serves requests again.
//
// A step ends at the first of three limits: rows, bytes or time. The task asks spent() before each
// piece of work and calls Charge() after it, so a step with at least one row always makes progress.
//
// Thread: values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <utility>

namespace quorate::server::mvcc {

class StepBudget {
 public:
  // `late` tells whether the step's time is over; it is called after every few rows.
  // NOLINTNEXTLINE(google-explicit-constructor): a number of rows is a budget
  StepBudget(std::size_t rows, std::size_t bytes = SIZE_MAX, std::function<bool()> late = nullptr)
      : rows_(rows), bytes_(bytes), late_(std::move(late)) {}

  bool spent() const { return rows_ == 0; }
  std::size_t rows() const { return rows_; }  // that are left

  StepBudget WithoutTimeLimit() const { return {rows_, bytes_}; }

  void Charge(std::size_t rows, std::size_t bytes = 0) {
    rows_ -= std::min(rows_, rows);
    bytes_ -= std::min(bytes_, bytes);
    if (bytes_ == 0) rows_ = 0;
    untimed_rows_ += rows + bytes / kBytesPerRow;
    if (untimed_rows_ < kUntimedRowsMax) return;
    untimed_rows_ = 0;
    if (late_ && late_()) rows_ = 0;
  }

 private:
  static constexpr std::size_t kUntimedRowsMax = 32;
  static constexpr std::size_t kBytesPerRow = 1024;  // take about as long as one small row

  std::size_t rows_;
  std::size_t bytes_;
  std::function<bool()> late_;
  std::size_t untimed_rows_ = 0;  // since the last call of late_
};

}  // namespace quorate::server::mvcc
