// MethodCounters: counts and outcomes of the calls of one gRPC method since the start.
//
// Thread: any; each field is exact, but the fields may be from slightly different moments.
#pragma once

#include <array>
#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>

namespace quorate::server::rpc {

struct MethodCounters {
  static constexpr std::size_t kCodes = 17;  // OK to UNAUTHENTICATED
  // Prometheus' default buckets, in seconds. `durations` has one more count, for longer calls.
  static constexpr std::array<double, 11> kBounds = {0.005, 0.01, 0.025, 0.05, 0.1, 0.25,
                                                     0.5,   1,    2.5,   5,    10};

  void Ended(int code) {
    const auto index = static_cast<std::size_t>(code);
    handled[index < kCodes ? index : 2].fetch_add(1, std::memory_order_relaxed);  // 2: UNKNOWN
  }
  void Took(std::chrono::nanoseconds time) {
    std::size_t bucket = 0;
    const double seconds = std::chrono::duration<double>(time).count();
    while (bucket < kBounds.size() && seconds > kBounds[bucket]) ++bucket;
    durations[bucket].fetch_add(1, std::memory_order_relaxed);
    nanoseconds.fetch_add(static_cast<std::uint64_t>(time.count()), std::memory_order_relaxed);
  }

  std::atomic<std::uint64_t> started{0};
  std::atomic<std::uint64_t> received{0};  // messages
  std::atomic<std::uint64_t> sent{0};
  std::array<std::atomic<std::uint64_t>, kCodes> handled{};  // ended calls, by their code
  // Only with ServerOptions::time_calls.
  std::array<std::atomic<std::uint64_t>, kBounds.size() + 1> durations{};
  std::atomic<std::uint64_t> nanoseconds{0};
};

}  // namespace quorate::server::rpc
