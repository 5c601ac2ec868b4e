// LineLimiter: gives each source of log lines a burst of its own, and ten further lines a minute.
//
// It remembers a bounded number of sources. While that many are busy, a new one shares the limit of
// its kind.
//
// Thread: one at a time.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

namespace quorate::server::audit {

class LineLimiter {
 public:
  using Instant = std::chrono::steady_clock::time_point;
  static constexpr std::size_t kSourcesMax = 256;
  static constexpr std::chrono::seconds kLineInterval{6};

  explicit LineLimiter(int burst) : burst_(burst) {}

  // Returns how many lines of this source were suppressed since its last one, or nullopt if this
  // one is. REQUIRES: there are few kinds.
  std::optional<std::uint64_t> Take(Instant now, const std::string& kind,
                                    const std::string& client);

 private:
  struct Source {
    Instant rested_at;  // when it has its whole burst again
    std::uint64_t suppressed = 0;
  };

  Source& Find(Instant now, const std::string& kind, const std::string& client);

  const int burst_;
  std::map<std::pair<std::string, std::string>, Source> sources_;
  std::map<std::string, Source> shared_;  // by kind
  Instant next_sweep_;
};

}  // namespace quorate::server::audit
