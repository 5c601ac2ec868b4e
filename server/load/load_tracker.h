// LoadTracker: which keys, prefixes, users and clients have been busiest in the last 10 to 20
// seconds, and which requests were slowest in the last 5 to 10 minutes.
//
// Each is kept for the current period and the one before it. Memory is bounded: 1,024 keys, 512
// prefixes, 256 users and 512 clients per period, and 20 slow requests.
//
// Thread: any.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/mutex.h"
#include "proto/diagnostics.pb.h"
#include "server/load/heavy_hitters.h"

namespace quorate::server::load {

struct KeyAccess {
  std::string_view key;
  std::string_view range_end;
  Activity activity;
};

struct Origin {
  std::string_view user;
  std::string_view address;  // its port does not count
};

class LoadTracker {
 public:
  using Instant = std::chrono::steady_clock::time_point;

  static constexpr std::chrono::seconds kPeriod{10};
  static constexpr std::chrono::minutes kSlowPeriod{5};
  static constexpr std::size_t kSlowRequestsMax = 20;

  explicit LoadTracker(Instant now) : started_(now), period_began_(now), slow_period_began_(now) {}

  void Record(Instant now, const Origin& origin, const Activity& activity,
              std::span<const KeyAccess> keys);

  // Whether RecordSlow would keep such a request. This is cheap, and describing a request is not.
  bool IsAmongSlowest(std::chrono::nanoseconds took) const {
    return took.count() > slow_threshold_nanoseconds_.load(std::memory_order_relaxed);
  }
  void RecordSlow(Instant now, quoratepb::SlowRequest request);

  // Each list has the first `limit` names by writes, by reads and by bytes.
  quoratepb::LoadResponse Report(Instant now, std::size_t limit);

 private:
  struct Period {
    HeavyHitters keys{128};
    HeavyHitters prefixes{64};
    HeavyHitters users{32};
    HeavyHitters clients{64};
    Activity total;

    void Clear();
  };
  using SlowRequests = std::vector<std::pair<Instant, quoratepb::SlowRequest>>;  // slowest first

  void Advance(Instant now) QUORATE_REQUIRES(mutex_);

  const Instant started_;
  Mutex mutex_;
  Instant period_began_ QUORATE_GUARDED_BY(mutex_);
  std::array<Period, 2> periods_ QUORATE_GUARDED_BY(mutex_);  // the current one first
  Instant slow_period_began_ QUORATE_GUARDED_BY(mutex_);
  std::array<SlowRequests, 2> slow_ QUORATE_GUARDED_BY(mutex_);
  std::atomic<std::int64_t> slow_threshold_nanoseconds_{0};
};

}  // namespace quorate::server::load
