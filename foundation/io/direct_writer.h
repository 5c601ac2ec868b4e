// DirectWriter: appends to a file with O_DIRECT, so that the bytes bypass the page cache.
//
// Direct writes cover whole blocks. So each write repeats the earlier bytes of its first block, and
// fills its last block with zeros. The page cache would send the same blocks to the device.
//
// Only real_disk.cc uses this.
//
// Ownership: borrows the descriptor, which allows no other reads or writes while the writer lives.
// Thread: one at a time.
// Source: open(2), "O_DIRECT".
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

namespace quorate::io {

class DirectWriter {
 public:
  // Smaller writes are possible on some devices, but most would read and rewrite this much anyway.
  static constexpr std::size_t kBlockBytes = 4096;

  // Continues at `offset`. REQUIRES: it is the start of a block.
  DirectWriter(int fd, std::uint64_t offset);
  ~DirectWriter();
  DirectWriter(const DirectWriter&) = delete;
  DirectWriter& operator=(const DirectWriter&) = delete;

  // Writes `bytes` at offset() and at least `zeros` zero bytes after them, and advances offset() by
  // the size of `bytes`. Returns 0 or an errno, which is EINVAL if the file system does not support
  // these writes. After an error the writer must not be used.
  int Write(std::string_view bytes, std::uint64_t zeros);

  std::uint64_t offset() const { return offset_; }
  std::uint64_t written_to() const { return written_to_; }  // the end of the last write's zeros

 private:
  static constexpr std::size_t kBufferBytes = std::size_t{1} << 20U;
  struct alignas(kBlockBytes) Buffer {
    char bytes[kBufferBytes];
  };

  int WriteBuffer(std::uint64_t at, std::size_t size);

  const int fd_;
  const int flags_;  // of the descriptor, without O_DIRECT
  const int error_;  // of setting O_DIRECT
  const std::unique_ptr<Buffer> buffer_ = std::make_unique_for_overwrite<Buffer>();
  std::uint64_t offset_;
  std::uint64_t written_to_ = 0;
  std::string tail_;
};

}  // namespace quorate::io
