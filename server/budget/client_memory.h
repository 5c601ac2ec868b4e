// ClientMemory: the part of a member's memory that requests and responses may take.
//
// Each kind of work has its own pool, so a user's small requests do not wait behind its large ones.
// Lease renewals, health checks and small responses reserve nothing. boot/member_budget.h has the
// rest of the member's memory.
//
// Ownership: copies share the pools.
// Thread: any.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>

#include "server/budget/pool.h"

namespace quorate::server::budget {

// The memory that a member divides: its limit, or 4 GiB without one.
std::uint64_t PlannedBytes(std::optional<std::uint64_t> memory_limit_bytes);

struct ClientMemory {
  explicit ClientMemory(std::optional<std::uint64_t> memory_limit_bytes = std::nullopt);

  // With their names in the metrics.
  std::array<std::pair<const char*, Pool*>, 9> pools() const;

  std::shared_ptr<Pool> requests;      // large ones, from their first byte to the end of the call
  std::shared_ptr<Pool> small_writes;  // from the proposal until it is applied
  std::shared_ptr<Pool> large_writes;
  std::shared_ptr<Pool> delayed_writes;  // by a quota; nothing waits for this pool
  std::shared_ptr<Pool> small_reads;     // from the first value read to the last byte sent
  std::shared_ptr<Pool> large_reads;
  std::shared_ptr<Pool> sorts;          // the rows of sorted ranges; reserved before the response
  std::shared_ptr<Pool> watch_events;   // a large response for a stream that has read the last one
  std::shared_ptr<Pool> watch_backlog;  // further responses; nothing waits for this pool

  std::size_t waiting_write_bytes_max;        // of one flow in one pool
  std::size_t response_bytes_max;             // of a response that must be in memory as a whole
  std::size_t unreserved_response_bytes_max;  // of all unread responses that are in no pool
  std::size_t open_call_bytes_max;            // see rpc/open_calls.h
  std::size_t watch_round_bytes;              // of history in one response, plus one revision
};

}  // namespace quorate::server::budget
