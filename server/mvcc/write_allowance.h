// WriteAllowance: how many bytes of rows a response may still read, so that its owner can reserve
// memory for one part at a time.
//
// A row costs the size of the buffer that it is encoded into (RecordReader::EncodedBytesMax). A
// small row may overdraw the allowance. A large one that does not fit waits for the next allowance.
//
// Thread: the raft+apply loop.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace quorate::server::mvcc {

class WriteAllowance {
 public:
  static constexpr std::size_t kOverdraftBytes = std::size_t{16} << 10U;

  WriteAllowance() = default;  // without a limit

  // Replaces what is left.
  void Renew(std::size_t bytes) {
    left_ = bytes;
    wanted_ = bytes == 0 ? 1 : 0;
  }

  // Returns false, and spends nothing, if the row must wait. REQUIRES: not exhausted.
  bool Spend(std::size_t row_bytes) {
    if (row_bytes > std::max(left_, kOverdraftBytes)) {
      wanted_ = row_bytes;
      return false;
    }
    spent_ += row_bytes;
    Renew(left_ - std::min(left_, row_bytes));
    return true;
  }

  bool exhausted() const { return wanted_ > 0; }
  // The least that the next allowance must have.
  std::size_t wanted_bytes() const { return wanted_; }
  std::uint64_t spent_bytes() const { return spent_; }  // of all allowances so far

 private:
  std::size_t left_ = SIZE_MAX;
  std::size_t wanted_ = 0;
  std::uint64_t spent_ = 0;
};

}  // namespace quorate::server::mvcc
