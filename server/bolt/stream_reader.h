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

#include <functional>
#include <string_view>

#include "foundation/base/result.h"
#include "server/bolt/page_stream.h"

namespace quorate::server::bolt {

class StreamReader {
 public:
  using Visit = std::function<void(std::string_view key, std::string_view value)>;

  explicit StreamReader(Visit visit);
  StreamReader(const StreamReader&) = delete;
  StreamReader& operator=(const StreamReader&) = delete;

  // Takes the next bytes. A rest that is shorter than a page, such as a checksum, is ignored.
  Status Write(std::string_view bytes) { return pages_.Write(bytes); }
  // False: no row has been visited, or will be once the first page is complete.
  bool is_from_writer() const { return pages_.is_from_writer(); }

 private:
  Status ReadLeaf(std::string_view page, bool is_inline);

  Visit visit_;
  PageStream pages_;
};

}  // namespace quorate::server::bolt
