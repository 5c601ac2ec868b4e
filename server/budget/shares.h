// Shares: how a member divides its memory limit.
//
// The shares add up to less than the limit. The key index and the kernel's page cache get the rest,
// and whatever is not in use. Nothing can wait for open_calls and write_responses, so they may grow
// to 1.5 and 2 times their shares. With all other shares full, that would exceed the limit.
//
// Thread: constants.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

namespace quorate::server::budget {

inline constexpr std::uint64_t kMiB = std::uint64_t{1} << 20U;

// The memory that a member divides: its limit, or 4 GiB without one.
constexpr std::uint64_t PlannedBytes(std::optional<std::uint64_t> memory_limit_bytes) {
  return std::max(memory_limit_bytes.value_or(4096 * kMiB), 64 * kMiB);
}

struct Share {
  std::uint64_t divisor;
  std::uint64_t bytes_max = UINT64_MAX;

  constexpr std::uint64_t Of(std::uint64_t bytes) const {
    return std::min(bytes / divisor, bytes_max);
  }
};

namespace shares {

// The pools of ClientMemory.
inline constexpr Share kOpenCalls{8};
inline constexpr Share kRequests{16};
// Every write waits for those ahead of it in the log, so more would only add latency.
inline constexpr Share kSmallWrites{64, 8 * kMiB};
inline constexpr Share kLargeWrites{64, 8 * kMiB};
inline constexpr Share kDelayedWrites{32};
inline constexpr Share kWriteResponses{8};
inline constexpr Share kSmallReads{64};
inline constexpr Share kLargeReads{12};
inline constexpr Share kSorts{64};
inline constexpr Share kWatchEvents{16};
inline constexpr Share kWatchBacklog{64};
inline constexpr Share kSocketBuffers{64};

// The member's own.
inline constexpr Share kCaches{8};
inline constexpr Share kWriteBuffer{64, 16 * kMiB};  // each of six
inline constexpr Share kRaftLog{12, 256 * kMiB};     // twice this while a snapshot is sent

}  // namespace shares
}  // namespace quorate::server::budget
