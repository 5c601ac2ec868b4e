#include "backup/archive/revision_digest.h"

#include <cstddef>

#include "foundation/base/digest.h"

namespace quorate::backup::archive {
namespace {

constexpr std::size_t kChangeDigestBytes = 8;

bool IsSubsequence(std::string_view part, std::string_view whole) {
  for (std::size_t at = 0; at < whole.size() && !part.empty(); at += kChangeDigestBytes) {
    const std::string_view change = whole.substr(at, kChangeDigestBytes);
    if (part.starts_with(change)) part.remove_prefix(change.size());
  }
  return part.empty();
}

}  // namespace

void RevisionDigest::Add(bool deleted, std::string_view record) {
  Sha256 sum;
  sum.Update(deleted ? "d" : "p");
  sum.Update(record);
  bytes_.append(sum.Finish(), 0, kChangeDigestBytes);
}

bool RevisionDigest::Matches(const RevisionDigest& other) const {
  return bytes_ == other.bytes_ || (!complete() && IsSubsequence(bytes_, other.bytes_)) ||
         (!other.complete() && IsSubsequence(other.bytes_, bytes_));
}

}  // namespace quorate::backup::archive
