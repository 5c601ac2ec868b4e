#include "server/budget/client_memory.h"

#include <algorithm>
#include <array>

#include "server/budget/shares.h"

namespace quorate::server::budget {
namespace {

struct PoolRow {
  const char* name;
  std::shared_ptr<Pool> ClientMemory::*pool;
  Share share;
};

constexpr auto kPools = std::to_array<PoolRow>({
    {"open_calls", &ClientMemory::open_calls, shares::kOpenCalls},
    {"requests", &ClientMemory::requests, shares::kRequests},
    {"small_writes", &ClientMemory::small_writes, shares::kSmallWrites},
    {"large_writes", &ClientMemory::large_writes, shares::kLargeWrites},
    {"delayed_writes", &ClientMemory::delayed_writes, shares::kDelayedWrites},
    {"write_responses", &ClientMemory::write_responses, shares::kWriteResponses},
    {"small_reads", &ClientMemory::small_reads, shares::kSmallReads},
    {"large_reads", &ClientMemory::large_reads, shares::kLargeReads},
    {"sorts", &ClientMemory::sorts, shares::kSorts},
    {"watch_events", &ClientMemory::watch_events, shares::kWatchEvents},
    {"watch_backlog", &ClientMemory::watch_backlog, shares::kWatchBacklog},
    {"socket_buffers", &ClientMemory::socket_buffers, shares::kSocketBuffers},
});

}  // namespace

ClientMemory::ClientMemory(std::optional<std::uint64_t> memory_limit_bytes)
    : oversized_bytes_max(memory_limit_bytes.value_or(SIZE_MAX) / 2),
      watch_round_bytes(std::min(PlannedBytes(memory_limit_bytes) / 512, 4 * kMiB)) {
  for (const PoolRow& row : kPools)
    this->*row.pool = std::make_shared<Pool>(row.share.Of(PlannedBytes(memory_limit_bytes)));
}

void ClientMemory::SetLimit(std::optional<std::uint64_t> memory_limit_bytes) const {
  for (const PoolRow& row : kPools)
    (this->*row.pool)->Resize(row.share.Of(PlannedBytes(memory_limit_bytes)));
}

std::vector<std::pair<const char*, Pool*>> ClientMemory::pools() const {
  std::vector<std::pair<const char*, Pool*>> named;
  named.reserve(kPools.size());
  for (const PoolRow& row : kPools) named.emplace_back(row.name, (this->*row.pool).get());
  return named;
}

}  // namespace quorate::server::budget
