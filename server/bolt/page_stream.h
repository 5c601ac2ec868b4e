// PageStream: splits a file that Writer wrote into its pages while its bytes arrive.
//
// A file that bbolt itself wrote has stale pages, whose headers mean nothing. None of its pages is
// visited: use Reader for it.
//
// Errors: those of the visitor. Memory is bounded by the size that a page's header states.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::server::bolt {

class PageStream {
 public:
  // id: where the page is in the file. `page` includes its overflow pages.
  using Visit = std::function<Status(std::uint64_t id, std::string_view page)>;

  explicit PageStream(Visit visit) : visit_(std::move(visit)) {}

  // Takes the next bytes. A rest that is shorter than a page, such as a checksum, is ignored.
  Status Write(std::string_view bytes);
  // False: no page has been visited, or will be once the first one is complete.
  bool is_from_writer() const { return origin_ == Origin::kWriter; }
  std::size_t buffered_bytes() const { return partial_.size(); }

 private:
  enum class Origin : std::uint8_t { kUnknown, kWriter, kOther };

  std::uint64_t SizeOfPage(std::string_view beginning) const;
  Status Take(std::string_view page);

  Visit visit_;
  Origin origin_ = Origin::kUnknown;
  std::uint64_t next_id_ = 0;
  std::string partial_;  // the beginning of the next page
};

struct LeafElement {
  std::string_view key;
  std::string_view value;
  bool is_bucket = false;
};

// Whether this is a leaf that belongs at this place. REQUIRES: the page has a header.
bool IsLeafAt(std::uint64_t id, std::string_view page);
// The elements point into the page. Errors: kDataLoss.
Result<std::vector<LeafElement>> ParseLeaf(std::string_view page);

}  // namespace quorate::server::bolt
