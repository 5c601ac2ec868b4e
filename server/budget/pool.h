// Pool: bytes that requests reserve before they allocate them, with fair queues for those that
// wait.
//
//   if (ReservationPtr memory = pool->TryReserve(client, bytes)) return Run(memory);
//   pool->Reserve(client, bytes, [](ReservationPtr memory) { Run(memory); }, is_cancelled);
//
// A request is granted if it fits into the free bytes together with what its flow and its
// connection already hold. So one flow takes about half of the pool, one connection a third, and a
// newcomer rarely waits. Waiting flows get equal bytes, and their connections take turns.
//
// A reservation of more than half of the pool is oversized. It occupies only that half, so that
// others still pass, and only one such reservation is granted at a time.
//
// Reservations with the same SharedId stand for the same bytes. These count once for the pool, and
// once for each flow and connection that still has such a reservation.
//
// Ownership: a reservation keeps its pool alive, and returns its bytes when it is destroyed.
// Thread: any. Granted runs on the thread that reserves or releases, without the lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "foundation/base/mutex.h"
#include "server/budget/client.h"
#include "server/budget/round_robin.h"

namespace quorate::server::budget {

class Reservation {
 public:
  virtual ~Reservation() = default;
  // Whether a request waits for these bytes. Those of the ignored connection do not count.
  virtual bool IsWanted(std::optional<std::uint64_t> ignored_connection) const = 0;
};
using ReservationPtr = std::shared_ptr<const Reservation>;
using SharedId = std::uint64_t;

class Pool : public std::enable_shared_from_this<Pool> {
 public:
  using Granted = std::function<void(ReservationPtr)>;
  using IsCancelled = std::function<bool()>;  // runs on any thread, under the pool's lock
  struct Usage {
    std::size_t reserved_bytes = 0;
    std::size_t waiting = 0;
    std::uint64_t delayed = 0;  // calls of Reserve since the start
  };

  explicit Pool(std::size_t capacity) : capacity_(capacity) {}

  // Null if the request would have to wait.
  ReservationPtr TryReserve(Client client, std::size_t bytes,
                            std::optional<SharedId> shared_id = std::nullopt);
  void Reserve(Client client, std::size_t bytes, Granted granted,
               IsCancelled is_cancelled = nullptr);
  // Exchanges a reservation of this pool for one of fewer bytes, which may be shared. It never
  // waits. If `bytes` is more, it returns the same reservation.
  ReservationPtr Shrink(const ReservationPtr& memory, std::size_t bytes,
                        std::optional<SharedId> shared_id);

  // For a client that cannot wait in the queue: while the result exists, reservations are wanted.
  std::shared_ptr<const void> Demand(Client client);

  // Counts bytes that are already allocated, so it cannot wait or fail. The caller bounds them by
  // accepting no more work from those who crowd the pool.
  ReservationPtr Charge(Client client, std::size_t bytes);
  // The same with a bound. Null if the pool would hold more than `ceiling_bytes`, unless it is
  // empty, or these are few bytes of a flow that does not crowd it.
  ReservationPtr TryCharge(Client client, std::size_t bytes, std::size_t ceiling_bytes);
  // Whether the pool is nearly full, and this flow or connection is among those that hold most.
  bool IsCrowdedByFlow(Flow flow) const;
  bool IsCrowdedByConnection(Client client) const;

  // Existing reservations stay valid.
  void Resize(std::size_t capacity);
  // These destroy waiting callbacks without calling them. The first also happens as queues grow.
  void DropCancelled();
  void DropWaiters();

  std::size_t capacity() const;
  Usage usage() const;

 private:
  class Grant;
  struct Waiter {
    std::size_t bytes;
    Granted granted;
    IsCancelled is_cancelled;
    bool cancelled() const { return is_cancelled && is_cancelled(); }
  };
  struct Account {
    std::size_t held = 0;
    std::unordered_map<std::uint64_t, std::size_t> held_by_connection;
    RoundRobin<Waiter> waiters;  // by connection
    std::size_t HeldBy(std::uint64_t connection) const;
    std::size_t MostHeldByOne() const;
  };
  struct Shared {
    std::size_t occupied = 0;
    std::map<std::pair<Flow, std::uint64_t>, std::size_t> reservations;  // by flow and connection
    bool IsHeldBy(Flow flow) const;
  };
  // For whom a reservation is the only one of its bytes.
  struct Exclusive {
    bool in_connection = true;
    bool in_flow = true;
    bool in_pool = true;
  };
  struct Served {
    Waiter waiter;
    ReservationPtr memory;  // null if the waiter is cancelled
  };
  // Who must release memory before a request can be granted.
  enum class Blocker : std::uint8_t { kNone, kConnection, kFlow, kOversized, kAnyone };
  // The waiting flows, by the virtual time at which their next request ends. That time is counted
  // in bytes (self-clocked fair queueing).
  using Order = std::multimap<std::uint64_t, Flow>;

  std::size_t Occupies(std::size_t bytes) const QUORATE_REQUIRES(mutex_);
  Blocker FindBlocker(Client client, std::size_t bytes) const QUORATE_REQUIRES(mutex_);
  bool Crowds(Flow flow) const QUORATE_REQUIRES(mutex_);
  bool MayShare(Client client, const Shared& shared) const QUORATE_REQUIRES(mutex_);
  Exclusive FindExclusive(const Grant& grant) const QUORATE_REQUIRES(mutex_);
  ReservationPtr Take(Client client, std::size_t bytes, bool charged = false,
                      std::optional<SharedId> shared_id = std::nullopt) QUORATE_REQUIRES(mutex_);
  void Release(const Grant& grant);
  bool IsWanted(const Grant& grant, std::optional<std::uint64_t> ignored) const;
  void Schedule(Flow flow) QUORATE_REQUIRES(mutex_);
  void Dispatch();
  std::optional<Served> ServeNext();
  Served Serve(Order::iterator turn, Client client, bool grants) QUORATE_REQUIRES(mutex_);
  void DropIf(bool (*matches)(const Waiter&));

  mutable Mutex mutex_;
  std::size_t capacity_ QUORATE_GUARDED_BY(mutex_);
  std::size_t occupied_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::size_t oversized_ QUORATE_GUARDED_BY(mutex_) = 0;  // reservations
  Usage usage_ QUORATE_GUARDED_BY(mutex_);
  std::unordered_map<Flow, Account> accounts_ QUORATE_GUARDED_BY(mutex_);  // that hold or wait
  std::unordered_map<SharedId, Shared> shared_ QUORATE_GUARDED_BY(mutex_);
  std::multiset<std::uint64_t> demands_ QUORATE_GUARDED_BY(mutex_);  // their connections
  Order order_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t virtual_time_ QUORATE_GUARDED_BY(mutex_) = 0;
  std::size_t waiting_after_drop_ QUORATE_GUARDED_BY(mutex_) = 0;
  bool exhausted_ QUORATE_GUARDED_BY(mutex_) = false;  // a flow that holds nothing has to wait
  bool dispatching_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::server::budget
