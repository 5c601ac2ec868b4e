// StreamReader: reads the rows of a file that Writer wrote while its bytes arrive, without a disk.
//
// Writer emits every leaf once and in order, so its files can be read front to back. The rows of a
// bucket come in key order, and those of inline buckets come last. Bucket names are not reported,
// because only the last page has them. A file that bbolt itself wrote has stale pages, so it is
// skipped: use Reader for it.
//
// Errors: kDataLoss for a malformed page. Memory is bounded by the largest page.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/result.h"

namespace quorate::server::bolt {

class StreamReader {
 public:
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  explicit StreamReader(Visit visit) : visit_(std::move(visit)) {}

  // Takes the next bytes. A rest that is shorter than a page, such as a checksum, is ignored.
  Status Write(std::string_view bytes);
  // False: no row has been visited, or will be once the first page is complete.
  bool is_from_writer() const { return origin_ == Origin::kWriter; }

 private:
  enum class Origin : std::uint8_t { kUnknown, kWriter, kOther };

  Status ReadLeaf(std::string_view page, bool is_inline);

  Visit visit_;
  Origin origin_ = Origin::kUnknown;
  std::string unread_;  // begins at a page boundary
};

}  // namespace quorate::server::bolt
