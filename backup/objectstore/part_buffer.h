// PartBuffer: splits a stream into parts of a fixed size, for multipart uploads.
//
// Thread: one at a time.
#pragma once

#include <algorithm>
#include <cstdint>
#include <string>
#include <string_view>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::objectstore {

class PartBuffer {
 public:
  explicit PartBuffer(std::uint64_t part_bytes)
      : part_bytes_(static_cast<std::size_t>(part_bytes)) {}

  // Sends each part as it becomes full. If sending fails, the part stays in the buffer, and the
  // upload must be aborted.
  Status Add(std::string_view bytes, const Sink& send) {
    while (!bytes.empty()) {
      const std::size_t space = part_bytes_ - part_.size();
      part_ += bytes.substr(0, space);
      bytes.remove_prefix(std::min(space, bytes.size()));
      if (part_.size() < part_bytes_) return {};
      TRY(send(part_));
      part_.clear();
    }
    return {};
  }

  // The bytes that are left for the last part.
  std::string_view rest() const { return part_; }

 private:
  const std::size_t part_bytes_;
  std::string part_;
};

}  // namespace quorate::backup::objectstore
