#include "server/load/heavy_hitters.h"

#include <functional>

namespace quorate::server::load {
namespace {

constexpr std::uint64_t kBytesPerWeight = 1024;  // weigh as much as one request

}  // namespace

void HeavyHitters::Add(std::string_view name, const Activity& activity) {
  if (buckets_.empty()) buckets_.resize(bucket_count_);
  const std::uint64_t hash = std::hash<std::string_view>()(name);
  Bucket& bucket = buckets_[hash & (bucket_count_ - 1)];
  std::size_t slot = 0;
  bool is_known = false;
  for (std::size_t i = 0; i < kSlots && !is_known; ++i) {
    is_known = bucket.hashes[i] == hash && bucket.weights[i] != 0;
    if (is_known || bucket.weights[i] < bucket.weights[slot]) slot = i;
  }
  auto& [counted, counted_name] = bucket.entries[slot];
  if (!is_known) {
    bucket.hashes[slot] = hash;
    counted = {};
    counted_name = name;
  }
  counted += activity;
  bucket.weights[slot] += 1 + (activity.read_bytes + activity.written_bytes) / kBytesPerWeight;
}

void HeavyHitters::AddTo(std::map<std::string, Activity>& sums) const {
  for (const Bucket& bucket : buckets_) {
    for (std::size_t i = 0; i < kSlots; ++i) {
      if (bucket.weights[i] != 0) sums[bucket.entries[i].second] += bucket.entries[i].first;
    }
  }
}

void HeavyHitters::Clear() {
  for (Bucket& bucket : buckets_) bucket.weights = {};
}

}  // namespace quorate::server::load
