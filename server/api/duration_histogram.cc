#include "server/api/duration_histogram.h"

#include <string_view>
#include <vector>

namespace quorate::server::api {

void DurationHistogram::Observe(std::chrono::nanoseconds duration) {
  std::size_t bucket = 0;
  for (auto bound = first_bound_; bucket < buckets_ && duration > bound; bound *= 2) ++bucket;
  counts_[bucket].fetch_add(1, std::memory_order_relaxed);
  sum_nanoseconds_.fetch_add(static_cast<std::uint64_t>(duration.count()),
                             std::memory_order_relaxed);
}

void DurationHistogram::Collect(const char* name, const char* help, Exposition& out,
                                Labels labels) const {
  const double unit = std::string_view(name).ends_with("_milliseconds") ? 1e6 : 1e9;
  std::vector<double> bounds = {static_cast<double>(first_bound_.count()) / unit};
  while (bounds.size() < buckets_) bounds.push_back(2 * bounds.back());
  const std::vector<std::uint64_t> counts(counts_.begin(), counts_.end());
  out.Histogram(name, help, bounds, counts, static_cast<double>(sum_nanoseconds_.load()) / unit,
                labels);
}

}  // namespace quorate::server::api
