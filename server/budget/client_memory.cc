#include "server/budget/client_memory.h"

#include <algorithm>

namespace quorate::server::budget {
namespace {

constexpr std::uint64_t kMebibyte = std::uint64_t{1} << 20U;
// Every write waits for those ahead of it in the log, so more would only add latency.
constexpr std::uint64_t kProposedBytesMax = 8 * kMebibyte;

std::shared_ptr<Pool> MakePool(std::optional<std::uint64_t> limit, std::uint64_t divisor,
                               std::uint64_t bytes_max = UINT64_MAX) {
  return std::make_shared<Pool>(std::min(PlannedBytes(limit) / divisor, bytes_max));
}

}  // namespace

std::uint64_t PlannedBytes(std::optional<std::uint64_t> memory_limit_bytes) {
  return std::max(memory_limit_bytes.value_or(4096 * kMebibyte), 64 * kMebibyte);
}

ClientMemory::ClientMemory(std::optional<std::uint64_t> memory_limit_bytes)
    : requests(MakePool(memory_limit_bytes, 16)),
      small_writes(MakePool(memory_limit_bytes, 64, kProposedBytesMax)),
      large_writes(MakePool(memory_limit_bytes, 64, kProposedBytesMax)),
      delayed_writes(MakePool(memory_limit_bytes, 32)),
      small_reads(MakePool(memory_limit_bytes, 64)),
      large_reads(MakePool(memory_limit_bytes, 8)),
      sorts(MakePool(memory_limit_bytes, 64)),
      watch_events(MakePool(memory_limit_bytes, 16)),
      watch_backlog(MakePool(memory_limit_bytes, 64)),
      waiting_write_bytes_max(PlannedBytes(memory_limit_bytes) / 8),
      response_bytes_max(memory_limit_bytes.value_or(SIZE_MAX) / 2),
      unreserved_response_bytes_max(PlannedBytes(memory_limit_bytes) / 4),
      open_call_bytes_max(PlannedBytes(memory_limit_bytes) / 6),
      watch_round_bytes(std::min(PlannedBytes(memory_limit_bytes) / 512, 4 * kMebibyte)) {}

std::array<std::pair<const char*, Pool*>, 9> ClientMemory::pools() const {
  return {{{"requests", requests.get()},
           {"small_writes", small_writes.get()},
           {"large_writes", large_writes.get()},
           {"delayed_writes", delayed_writes.get()},
           {"small_reads", small_reads.get()},
           {"large_reads", large_reads.get()},
           {"sorts", sorts.get()},
           {"watch_events", watch_events.get()},
           {"watch_backlog", watch_backlog.get()}}};
}

}  // namespace quorate::server::budget
