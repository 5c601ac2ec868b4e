// AuditLog: writes one line for each administrative change, deleted range and denied call.
//
// The member that serves the call writes the line when the call ends, so a replay of the WAL writes
// none. Each client has separate limits for its denials, for each method, and for deletions of
// different sizes. So it can neither flood the log, nor hide one change among many others of
// another kind.
//
// Thread: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/mutex.h"
#include "server/audit/events.h"
#include "server/audit/line_limiter.h"

namespace quorate::server::audit {

// Caller: what is known of it. Everything is empty if the member acts by itself.
struct Caller {
  std::string_view user;
  std::string_view certificate;  // its common name
  std::string_view address;
};

class AuditLog {
 public:
  using Instant = LineLimiter::Instant;
  static constexpr int kDenialBurst = 20;
  static constexpr int kDeletionBurst = 100;
  static constexpr int kAdministrationBurst = 1000;

  void RecordChanges(Instant now, const Caller& caller, const Exchange& exchange, bool shows_keys);
  void RecordDenial(Instant now, const Caller& caller, const Exchange& exchange, bool shows_keys);

  std::uint64_t suppressed_lines() const { return suppressed_lines_; }

 private:
  enum class Limit : std::uint8_t { kDenials, kDeletions, kAdministration };

  std::optional<std::uint64_t> Take(Limit limit, Instant now, const std::string& kind,
                                    const Caller& caller);

  Mutex mutex_;
  LineLimiter denials_ QUORATE_GUARDED_BY(mutex_){kDenialBurst};
  LineLimiter deletions_ QUORATE_GUARDED_BY(mutex_){kDeletionBurst};
  LineLimiter administration_ QUORATE_GUARDED_BY(mutex_){kAdministrationBurst};
  std::atomic<std::uint64_t> suppressed_lines_{0};
};

}  // namespace quorate::server::audit
