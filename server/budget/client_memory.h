// ClientMemory: the one account of the memory that calls, requests and responses take.
//
// Each buffer is counted in one pool. Each kind of work has its own, so a user's small requests do
// not wait behind its large ones. Lease renewals, health checks and small responses wait for none.
// shares.h has the sizes.
//
// Ownership: copies share the pools.
// Thread: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "server/budget/pool.h"

namespace quorate::server::budget {

struct ClientMemory {
  ClientMemory() : ClientMemory(std::nullopt) {}
  explicit ClientMemory(std::optional<std::uint64_t> memory_limit_bytes);

  // Resizes the pools for a limit that has changed.
  void SetLimit(std::optional<std::uint64_t> memory_limit_bytes) const;
  // With their names in the metrics.
  std::vector<std::pair<const char*, Pool*>> pools() const;

  // Requests wait for these pools.
  std::shared_ptr<Pool> requests;      // large ones, from their first byte to the end of the call
  std::shared_ptr<Pool> small_writes;  // from the proposal until it is applied
  std::shared_ptr<Pool> large_writes;
  std::shared_ptr<Pool> small_reads;   // from the first value read to the last byte sent
  std::shared_ptr<Pool> large_reads;   // the same for each part of a list
  std::shared_ptr<Pool> sorts;         // the rows of a range while it is being sorted
  std::shared_ptr<Pool> watch_events;  // a large response for a stream that has read the last one

  // Nothing waits for these.
  std::shared_ptr<Pool> watch_backlog;    // further watch responses
  std::shared_ptr<Pool> socket_buffers;   // more than one frame for a socket
  std::shared_ptr<Pool> delayed_writes;   // by a quota
  std::shared_ptr<Pool> write_responses;  // unread output that cannot be produced again
  std::shared_ptr<Pool> open_calls;       // all else that a call holds

  std::size_t oversized_bytes_max;  // of one reservation; see Pool
  std::size_t watch_round_bytes;    // of history in one response, plus one revision
};

}  // namespace quorate::server::budget
