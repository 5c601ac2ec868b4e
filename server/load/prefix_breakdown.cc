#include "server/load/prefix_breakdown.h"

#include <algorithm>
#include <tuple>

#include "server/load/key_prefix.h"

namespace quorate::server::load {
namespace {

constexpr std::size_t kPrefixesPerSegmentMax = 32;
constexpr std::size_t kKubernetesResourcesMax = 4096;

using RankedPrefix = std::pair<std::string, KeyUsage>;

bool IsLarger(const RankedPrefix& a, const RankedPrefix& b) {
  return std::tie(a.second.bytes, b.first) > std::tie(b.second.bytes, a.first);
}

void CopyUsage(const KeyUsage& usage, quoratepb::PrefixUsage& out) {
  out.set_bytes(usage.bytes);
  out.set_keys(usage.keys);
  out.set_old_revisions(usage.old_revisions);
  out.set_old_bytes(usage.old_bytes);
}

}  // namespace

std::size_t EffectiveLimit(std::uint32_t requested) {
  return requested == 0 ? 20 : std::min<std::size_t>(requested, 1000);
}

void KeyUsage::AddRevision(std::uint64_t row_bytes, bool is_deletion) {
  old_revisions += keys + (is_deletion ? 1 : 0);
  old_bytes = bytes + (is_deletion ? row_bytes : 0);
  bytes += row_bytes;
  keys = is_deletion ? 0 : 1;
}

KeyUsage& KeyUsage::operator+=(const KeyUsage& other) {
  bytes += other.bytes;
  keys += other.keys;
  old_revisions += other.old_revisions;
  old_bytes += other.old_bytes;
  return *this;
}

PrefixBreakdown::PrefixBreakdown(const quoratepb::KeySpaceRequest& request)
    : parent_(request.prefix()), limit_(EffectiveLimit(request.limit())) {}

void PrefixBreakdown::Add(std::string_view key, const KeyUsage& usage) {
  total_ += usage;
  const std::string_view segment = parent_.empty() ? FirstSegmentOf(key) : ChildOf(parent_, key);
  if (parent_.empty() && (segment.empty() || segment == "/")) {
    return AddTo(without_segment_, segment, usage);
  }
  if (segment != segment_) {
    CloseSegment();
    segment_ = segment;
    is_collapsed_ = !parent_.empty();
  }
  segment_usage_ += usage;
  if (is_collapsed_) return;
  AddTo(prefixes_, PrefixOf(key), usage);
  is_collapsed_ = prefixes_.size() >
                  (IsKubernetesRoot(segment) ? kKubernetesResourcesMax : kPrefixesPerSegmentMax);
}

void PrefixBreakdown::AddTo(Groups& groups, std::string_view prefix, const KeyUsage& usage) {
  auto group = groups.find(prefix);
  if (group == groups.end()) group = groups.emplace(prefix, KeyUsage()).first;
  group->second += usage;
}

void PrefixBreakdown::CloseSegment() {
  if (is_collapsed_) {
    Rank(segment_, segment_usage_);
  } else {
    for (const auto& [prefix, usage] : prefixes_) Rank(prefix, usage);
  }
  prefixes_.clear();
  segment_usage_ = {};
}

void PrefixBreakdown::Rank(const std::string& prefix, const KeyUsage& usage) {
  largest_.emplace_back(prefix, usage);
  std::ranges::push_heap(largest_, IsLarger);
  if (largest_.size() <= limit_) return;
  std::ranges::pop_heap(largest_, IsLarger);
  other_ += largest_.back().second;
  largest_.pop_back();
}

quoratepb::KeySpaceResponse PrefixBreakdown::Finish() && {
  CloseSegment();
  for (const auto& [prefix, usage] : without_segment_) Rank(prefix, usage);
  std::ranges::sort(largest_, IsLarger);
  quoratepb::KeySpaceResponse response;
  CopyUsage(total_, *response.mutable_total());
  CopyUsage(other_, *response.mutable_other());
  for (const auto& [prefix, usage] : largest_) {
    quoratepb::PrefixUsage& row = *response.add_prefixes();
    row.set_prefix(prefix);
    row.set_resource(KubernetesResourceOf(prefix));
    CopyUsage(usage, row);
  }
  return response;
}

}  // namespace quorate::server::load
