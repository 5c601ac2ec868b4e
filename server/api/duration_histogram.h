// DurationHistogram: counts durations in buckets whose bounds double, as etcd's histograms do.
//
// Thread: any.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "server/api/exposition.h"

namespace quorate::server::api {

class DurationHistogram {
 public:
  static constexpr std::size_t kBucketsMax = 24;

  // REQUIRES: buckets <= kBucketsMax.
  DurationHistogram(std::chrono::nanoseconds first_bound, std::size_t buckets)
      : first_bound_(first_bound), buckets_(buckets) {}

  void Observe(std::chrono::nanoseconds duration);
  // The unit is milliseconds if the name ends with "_milliseconds", and otherwise seconds.
  void Collect(const char* name, const char* help, Exposition& out, Labels labels = {}) const;

 private:
  const std::chrono::nanoseconds first_bound_;
  const std::size_t buckets_;
  std::array<std::atomic<std::uint64_t>, kBucketsMax + 1> counts_{};  // then the longer ones
  std::atomic<std::uint64_t> sum_nanoseconds_{0};
};

}  // namespace quorate::server::api
