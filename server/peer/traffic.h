// Traffic: counts the bytes, failures and round trips between this member and another since the
// start.
//
// Thread: counted on the peer loop, read by any.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace quorate::server::peer {

struct Traffic {
  static constexpr std::size_t kBuckets = 16;  // of round trips: up to 0.1 ms, doubled each time

  void CountRoundTrip(std::chrono::nanoseconds took) {
    std::size_t bucket = 0;
    std::chrono::nanoseconds bound = std::chrono::microseconds(100);
    for (; bucket < kBuckets && took > bound; ++bucket) bound *= 2;
    ++round_trips[bucket];
    round_trip_nanoseconds += static_cast<std::uint64_t>(took.count());
  }

  std::atomic<std::uint64_t> sent_bytes{0};
  std::atomic<std::uint64_t> received_bytes{0};
  std::atomic<std::uint64_t> sent_failures{0};      // messages dropped or refused
  std::atomic<std::uint64_t> received_failures{0};  // streams that ended
  std::atomic<std::uint64_t> disconnects{0};        // how often the last stream ended
  std::array<std::atomic<std::uint64_t>, kBuckets + 1> round_trips{};  // last: the longest ones
  std::atomic<std::uint64_t> round_trip_nanoseconds{0};
};

}  // namespace quorate::server::peer
