#include "server/bolt/stream_reader.h"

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

Status StreamReader::Write(std::string_view bytes) {
  if (origin_ == Origin::kOther) return {};
  unread_ += bytes;
  if (origin_ == Origin::kUnknown && unread_.size() >= kPageBytes) {
    origin_ = IsWritersFirstPage(unread_) ? Origin::kWriter : Origin::kOther;
  }
  std::string_view rest = unread_;
  while (is_from_writer() && rest.size() >= kPageBytes) {
    const auto flags = ReadLittleEndian<std::uint16_t>(rest, 8);
    const std::uint64_t overflow = ReadLittleEndian<std::uint32_t>(rest, 12);
    const std::uint64_t size = (overflow + 1) * kPageBytes;
    if (rest.size() < size) break;
    if (flags == kLeafPage) TRY(ReadLeaf(rest.substr(0, size), /*is_inline=*/false));
    rest.remove_prefix(size);
  }
  unread_.erase(0, unread_.size() - rest.size());
  return {};
}

Status StreamReader::ReadLeaf(std::string_view page, bool is_inline) {
  if (page.size() < kPageHeaderBytes) return MalformedLeaf();
  const std::size_t count = ReadLittleEndian<std::uint16_t>(page, 10);
  if (kPageHeaderBytes + count * kElementBytes > page.size()) return MalformedLeaf();
  for (std::size_t i = 0; i < count; ++i) {
    const std::string_view element = page.substr(kPageHeaderBytes + i * kElementBytes);
    const std::uint64_t position = ReadLittleEndian<std::uint32_t>(element, 4);
    const std::uint64_t key_bytes = ReadLittleEndian<std::uint32_t>(element, 8);
    const std::uint64_t value_bytes = ReadLittleEndian<std::uint32_t>(element, 12);
    if (position + key_bytes + value_bytes > element.size()) return MalformedLeaf();
    const std::string_view value = element.substr(position + key_bytes, value_bytes);
    if (ReadLittleEndian<std::uint32_t>(element, 0) != kBucketElement) {
      visit_(element.substr(position, key_bytes), value);
    } else if (is_inline) {
      return MalformedLeaf();
    } else if (value.size() > kBucketHeaderBytes) {
      TRY(ReadLeaf(value.substr(kBucketHeaderBytes), /*is_inline=*/true));
    }
  }
  return {};
}

}  // namespace quorate::server::bolt
