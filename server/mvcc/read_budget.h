// ReadBudget: how much a long read may still do before it lets the loop do other work.
//
// The unit is the cost of looking at one key of the index. A record that is read from the backend
// costs many of them, in proportion to its size. No clock is involved, so a read takes the same
// steps in every run. A step may overdraw its budget by one key or record, so it always advances.
//
// Thread: values.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace quorate::server::mvcc {

class ReadBudget {
 public:
  // About a millisecond: 16,384 keys of the index, or 341 small records, or 1 MiB of large ones.
  static constexpr std::size_t kSlice = 16384;
  // For a request that has just arrived. Many may arrive in one turn, and most need no more.
  static constexpr std::size_t kFirstSlice = kSlice / 16;
  static constexpr std::size_t kUnlimited = SIZE_MAX;

  static constexpr std::size_t kRecordCost = 48;  // beyond its bytes
  static constexpr std::size_t kBytesPerUnit = 64;

  explicit ReadBudget(std::size_t units) : left_(units) {}

  std::size_t left() const { return left_; }
  bool spent() const { return left_ == 0; }

  void Spend(std::size_t units) { left_ -= std::min(units, left_); }
  void SpendOnBytes(std::size_t bytes) { Spend(bytes / kBytesPerUnit); }
  void SpendOnRecord(std::size_t bytes) { Spend(kRecordCost + bytes / kBytesPerUnit); }

 private:
  std::size_t left_;
};

}  // namespace quorate::server::mvcc
