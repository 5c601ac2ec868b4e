#include "foundation/io/direct_writer.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>

#include "foundation/base/check.h"

namespace quorate::io {

DirectWriter::DirectWriter(int fd, std::uint64_t offset)
    : fd_(fd),
      flags_(fcntl(fd, F_GETFL)),
      error_(fcntl(fd, F_SETFL, flags_ | O_DIRECT) == 0 ? 0 : errno),
      offset_(offset) {
  CHECK(offset_ % kBlockBytes == 0);
}

DirectWriter::~DirectWriter() {
  fcntl(fd_, F_SETFL, flags_);
}

int DirectWriter::Write(std::string_view bytes, std::uint64_t zeros) {
  if (error_ != 0) return error_;
  const std::uint64_t end = offset_ + bytes.size();
  written_to_ = (end + zeros + kBlockBytes - 1) / kBlockBytes * kBlockBytes;
  std::string_view parts[] = {tail_, bytes};
  for (std::uint64_t at = offset_ - tail_.size(); at < written_to_; at += kBufferBytes) {
    const std::size_t size = std::min<std::uint64_t>(written_to_ - at, kBufferBytes);
    std::size_t filled = 0;
    for (std::string_view& part : parts) {
      const std::size_t copied = part.copy(buffer_->bytes + filled, size - filled);
      part.remove_prefix(copied);
      filled += copied;
    }
    std::memset(buffer_->bytes + filled, 0, size - filled);
    if (const int error = WriteBuffer(at, size); error != 0) return error;
  }
  const std::size_t in_last_block = end % kBlockBytes;
  if (in_last_block <= bytes.size()) {
    tail_.assign(bytes.substr(bytes.size() - in_last_block));
  } else {
    tail_.append(bytes);
  }
  offset_ = end;
  return 0;
}

int DirectWriter::WriteBuffer(std::uint64_t at, std::size_t size) {
  for (std::size_t done = 0; done < size;) {
    const ssize_t put =
        pwrite(fd_, buffer_->bytes + done, size - done, static_cast<off_t>(at + done));
    if (put < 0 && errno != EINTR) return errno;
    if (put > 0) done += static_cast<std::size_t>(put);
  }
  return 0;
}

}  // namespace quorate::io
