#include "server/bolt/page_stream.h"

#include "server/bolt/format.h"

namespace quorate::server::bolt {
namespace {

// bbolt's first change to a file gives page 0 the transaction id 2.
bool IsWritersFirstPage(std::string_view page) {
  const std::string_view meta = page.substr(kPageHeaderBytes);
  const auto page_bytes = ReadLittleEndian<std::uint32_t>(meta, 8);
  const auto transaction = ReadLittleEndian<std::uint64_t>(meta, 48);
  return ReadLittleEndian<std::uint32_t>(meta, 0) == kMagic && page_bytes == kPageBytes &&
         transaction == 0;
}

Error MalformedLeaf() {
  return {Code::kDataLoss, "invalid database: malformed leaf page"};
}

}  // namespace

// Only a page that spans two calls is copied.
Status PageStream::Write(std::string_view bytes) {
  while (!bytes.empty() && origin_ != Origin::kOther) {
    const std::uint64_t size = SizeOfPage(partial_.empty() ? bytes : partial_);
    const std::string_view piece = bytes.substr(0, size - partial_.size());
    bytes.remove_prefix(piece.size());
    if (piece.size() == size) {
      TRY(Take(piece));
      continue;
    }
    partial_ += piece;
    if (partial_.size() < SizeOfPage(partial_)) continue;
    TRY(Take(partial_));
    partial_.clear();
  }
  return {};
}

// Without a complete header, this is a lower bound.
std::uint64_t PageStream::SizeOfPage(std::string_view beginning) const {
  if (origin_ == Origin::kUnknown || beginning.size() < kPageHeaderBytes) return kPageBytes;
  const std::uint64_t overflow = ReadLittleEndian<std::uint32_t>(beginning, 12);
  return (overflow + 1) * kPageBytes;
}

Status PageStream::Take(std::string_view page) {
  if (origin_ == Origin::kUnknown)
    origin_ = IsWritersFirstPage(page) ? Origin::kWriter : Origin::kOther;
  if (!is_from_writer()) return {};
  return visit_(std::exchange(next_id_, next_id_ + page.size() / kPageBytes), page);
}

bool IsLeafAt(std::uint64_t id, std::string_view page) {
  return ReadLittleEndian<std::uint64_t>(page, 0) == id &&
         ReadLittleEndian<std::uint16_t>(page, 8) == kLeafPage;
}

Result<std::vector<LeafElement>> ParseLeaf(std::string_view page) {
  if (page.size() < kPageHeaderBytes) return MalformedLeaf();
  const std::size_t count = ReadLittleEndian<std::uint16_t>(page, 10);
  if (kPageHeaderBytes + count * kElementBytes > page.size()) return MalformedLeaf();
  std::vector<LeafElement> elements;
  elements.reserve(count);
  for (std::size_t i = 0; i < count; ++i) {
    const std::string_view element = page.substr(kPageHeaderBytes + i * kElementBytes);
    const auto flags = ReadLittleEndian<std::uint32_t>(element, 0);
    const std::uint64_t position = ReadLittleEndian<std::uint32_t>(element, 4);
    const std::uint64_t key_bytes = ReadLittleEndian<std::uint32_t>(element, 8);
    const std::uint64_t value_bytes = ReadLittleEndian<std::uint32_t>(element, 12);
    if (position + key_bytes + value_bytes > element.size()) return MalformedLeaf();
    elements.push_back({element.substr(position, key_bytes),
                        element.substr(position + key_bytes, value_bytes),
                        (flags & kBucketElement) != 0});
  }
  return elements;
}

}  // namespace quorate::server::bolt
