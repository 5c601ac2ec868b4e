#include "server/mvcc/segment_meter.h"

#include "foundation/base/check.h"
#include "foundation/base/prefix_quotas.h"

namespace quorate::server::mvcc {

void SegmentMeter::AddRow(std::string_view key, std::uint64_t bytes, bool live) {
  if (next_ && key >= *next_) return;
  const std::string_view segment = FirstSegmentOf(key);
  auto found = segments_.find(segment);
  if (found == segments_.end()) found = segments_.emplace(segment, SegmentUsage()).first;
  if (live) {
    ++found->second.keys;
    found->second.live_bytes += bytes;
  } else {
    found->second.old_bytes += bytes;
    old_bytes_ += bytes;
  }
}

void SegmentMeter::RemoveRow(std::string_view key, std::uint64_t bytes, bool live) {
  if (next_ && key >= *next_) return;
  const auto found = segments_.find(FirstSegmentOf(key));
  CHECK(found != segments_.end());
  if (live) {
    --found->second.keys;
    found->second.live_bytes -= bytes;
  } else {
    found->second.old_bytes -= bytes;
    old_bytes_ -= bytes;
  }
  if (found->second == SegmentUsage()) segments_.erase(found);
}

SegmentUsage SegmentMeter::Of(std::string_view segment) const {
  const auto found = segments_.find(segment);
  return found == segments_.end() ? SegmentUsage() : found->second;
}

}  // namespace quorate::server::mvcc
