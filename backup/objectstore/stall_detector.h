// StallDetector: detects a stalled or very slow transfer, so that it fails instead of taking weeks.
//
// A transfer is stalled if no data moves for `stall`. It is too slow if it stays below the minimum
// rate for twice that time. Time spent in this program does not count, and neither does the store's
// processing time after the last byte was sent.
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "foundation/io/clock.h"

namespace quorate::backup::objectstore {

struct StallLimits {
  std::chrono::seconds stall{30};
  std::uint64_t bytes_per_second_min = 16384;
};

class StallDetector {
 public:
  StallDetector(StallLimits limits, io::Clock::Instant now)
      : limits_(limits), moved_at_(now), since_(now) {}

  // `moved` is the total number of bytes so far, and `more` tells whether any remain. Returns false
  // if the transfer is too slow; problem() then describes it.
  bool Update(std::uint64_t moved, bool more, io::Clock::Instant now) {
    now -= own_;
    if (moved != moved_) {
      moved_ = moved;
      moved_at_ = now;
    }
    if (now - moved_at_ >= limits_.stall) {
      problem_ = "no data was transferred for " + std::to_string(limits_.stall.count()) + " s";
    }
    const std::chrono::seconds window = 2 * limits_.stall;
    if (more && now - since_ < window) return problem_.empty();
    const auto bytes_min =
        limits_.bytes_per_second_min * static_cast<std::uint64_t>(window.count());
    if (more && moved - moved_before_ < bytes_min && problem_.empty()) {
      problem_ = "it transfers less than " + std::to_string(limits_.bytes_per_second_min) +
                 " bytes per second";
    }
    since_ = now;
    moved_before_ = moved;
    return problem_.empty();
  }
  // Starts measuring; call it until the connection is established.
  void Begin(io::Clock::Instant now) { moved_at_ = since_ = now; }
  // Excludes time that the transfer spent waiting for this program.
  void Exclude(std::chrono::nanoseconds time) { own_ += time; }

  const std::string& problem() const { return problem_; }

 private:
  const StallLimits limits_;
  std::uint64_t moved_ = 0;
  io::Clock::Instant moved_at_;  // this and since_ exclude own_
  io::Clock::Instant since_;     // start of the current measurement window
  std::uint64_t moved_before_ = 0;
  std::chrono::nanoseconds own_{0};
  std::string problem_;
};

}  // namespace quorate::backup::objectstore
