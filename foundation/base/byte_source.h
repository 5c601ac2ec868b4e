// ByteSource: a message of known size whose bytes are produced only when they are read.
//
// A source holds everything that it needs, so reading cannot fail.
//
// Thread: one at a time; it need not be the thread that created the source.
#pragma once

#include <cstddef>
#include <span>
#include <string>

namespace quorate {

class ByteSource {
 public:
  virtual ~ByteSource() = default;

  // Of the whole message, including what has been read.
  virtual std::size_t size() const = 0;
  // Fills `out` with the next bytes. REQUIRES: so many are left.
  virtual void Read(std::span<char> out) = 0;

  // REQUIRES: nothing has been read.
  std::string ReadAll() {
    std::string bytes(size(), '\0');
    Read(bytes);
    return bytes;
  }
};

}  // namespace quorate
