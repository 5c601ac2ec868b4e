// Usage: counts of the clients' calls and checks, for the metrics.
//
// Thread: any.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "foundation/base/log_rate_limiter.h"
#include "foundation/base/mutex.h"
#include "foundation/net/event_loop.h"
#include "server/api/duration_histogram.h"
#include "server/audit/audit_log.h"
#include "server/load/load_tracker.h"

namespace quorate::server::api {

// ClientVersions: counts calls by the API version that the client sends (metadata
// client-api-version).
//
// A client can send any version string, so only the first few distinct ones get their own counters.
// All others are counted as "other".
class ClientVersions {
 public:
  enum class Type : std::uint8_t { kUnary, kStream };

  // Returns false when the name is not UTF-8; the call is then not counted. This is cheap for the
  // versions that have their own counters.
  bool Count(std::string_view version, Type type);
  void ForEach(const std::function<void(const std::string& version, Type type,
                                        std::uint64_t calls)>& visit) const;

 private:
  static constexpr std::size_t kNames = 16;
  static constexpr std::size_t kNameBytesMax = 64;
  struct Entry {
    std::string version;  // written once, before used_ counts it
    std::array<std::atomic<std::uint64_t>, 2> calls{};
  };

  Entry* Find(std::string_view version, std::size_t used);
  Entry& Add(std::string_view version);

  Mutex adding_;
  std::atomic<std::size_t> used_{0};
  std::array<Entry, kNames> entries_;
};

// Outcomes: how often a check has passed and failed.
struct Outcomes {
  std::atomic<std::uint64_t> passed{0};
  std::atomic<std::uint64_t> failed{0};
  std::atomic<bool> last{false};  // the latest result

  void Count(bool good) {
    (good ? passed : failed).fetch_add(1, std::memory_order_relaxed);
    last.store(good, std::memory_order_relaxed);
  }
};

struct Usage {
  ClientVersions versions;
  Outcomes health;                 // GET /health
  std::array<Outcomes, 5> checks;  // the checks of /livez and /readyz, as in kHealthChecks
  std::atomic<std::uint64_t> reads_failed{0};  // reads that no majority confirmed
  Outcomes promotions;  // promotions of learners, decided by this member as leader
  load::LoadTracker load{net::EventLoop::Now()};
  std::atomic<std::uint64_t> slow_reads{0};
  // Streams that were ended because their client sent something malformed.
  std::atomic<std::uint64_t> failed_watch_streams{0};
  std::atomic<std::uint64_t> failed_lease_streams{0};
  DurationHistogram ranges{std::chrono::microseconds(100), 20};
  DurationHistogram failed_ranges{std::chrono::microseconds(100), 20};
  DurationHistogram hashes{std::chrono::milliseconds(10), 15};
  DurationHistogram kv_hashes{std::chrono::milliseconds(10), 15};
  DurationHistogram snapshots{std::chrono::milliseconds(10), 17};
  DurationHistogram defragmentations{std::chrono::milliseconds(100), 13};
  std::atomic<int> defragmentations_running{0};
  audit::AuditLog audit_log;
  // Log lines that any client can trigger.
  log::LogRateLimiter bad_tokens;
  log::LogRateLimiter failed_logins;
  log::LogRateLimiter failed_health_checks;
  log::LogRateLimiter slow_read_warnings;
  log::LogRateLimiter slow_request_warnings;
};

}  // namespace quorate::server::api
