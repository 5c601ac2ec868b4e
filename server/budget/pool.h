// Pool: bytes that requests reserve before they allocate them, with fair queues for those that
// wait.
//
//   if (ReservationPtr memory = pool->TryReserve(flow, bytes)) return Run(memory);
//   pool->Reserve(flow, bytes, [](ReservationPtr memory) { Run(memory); });
//
// A flow is one user or client. Beyond its first reservation, it may hold only as much as is still
// free. So one greedy flow takes half of the pool, n of them leave 1/(n+1), and a newcomer rarely
// waits. Waiting flows get equal bytes, and each is served in order. A reservation that is larger
// than the pool takes all of it.
//
// Ownership: a reservation keeps its pool alive, and returns its bytes when it is destroyed.
// Thread: any. Callbacks run on the thread that reserves or releases, without the lock.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <unordered_map>
#include <utility>

#include "foundation/base/mutex.h"

namespace quorate::server::budget {

using Flow = std::uint64_t;
inline constexpr Flow kServerFlow = 0;  // work that belongs to no client

class Reservation {
 public:
  virtual ~Reservation() = default;
  // Whether a waiting request could use these bytes.
  virtual bool wanted() const = 0;
};
using ReservationPtr = std::shared_ptr<const Reservation>;

class Pool : public std::enable_shared_from_this<Pool> {
 public:
  using Granted = std::function<void(ReservationPtr)>;
  struct Usage {
    std::size_t reserved_bytes = 0;
    std::size_t waiting = 0;
    std::uint64_t delayed = 0;  // calls of Reserve since the start
  };

  explicit Pool(std::size_t capacity) : capacity_(capacity) {}

  // Null if the request would have to wait.
  ReservationPtr TryReserve(Flow flow, std::size_t bytes);
  // A caller that no longer needs the bytes drops them when they are granted.
  void Reserve(Flow flow, std::size_t bytes, Granted granted);
  // Destroys the waiting callbacks without calling them.
  void DropWaiters();

  std::size_t capacity() const { return capacity_; }
  std::size_t waiting_bytes(Flow flow) const;
  Usage usage() const;

 private:
  class Grant;
  struct Waiter {
    std::size_t bytes;
    Granted granted;
  };
  struct Account {
    std::size_t held = 0;
    std::size_t waiting_bytes = 0;
    std::list<Waiter> waiters;
  };
  using Accounts = std::unordered_map<Flow, Account>;

  std::size_t Clamp(std::size_t bytes) const;
  std::size_t free() const QUORATE_REQUIRES(mutex_) { return capacity_ - usage_.reserved_bytes; }
  bool IsWithinShare(const Account& account, std::size_t bytes) const QUORATE_REQUIRES(mutex_);
  void Schedule(Accounts::value_type& entry) QUORATE_REQUIRES(mutex_);
  ReservationPtr Take(Accounts::value_type& entry, std::size_t bytes) QUORATE_REQUIRES(mutex_);
  void Release(Flow flow, std::size_t bytes);
  bool IsWanted(Flow flow) const;
  void Dispatch();
  std::pair<Granted, ReservationPtr> GrantNext();

  const std::size_t capacity_;
  mutable Mutex mutex_;
  Usage usage_ QUORATE_GUARDED_BY(mutex_);
  Accounts accounts_ QUORATE_GUARDED_BY(mutex_);  // of the flows that hold or wait
  // The waiting flows, by the virtual time at which their first request ends. That time is counted
  // in bytes (self-clocked fair queueing).
  std::multimap<std::uint64_t, Accounts::value_type*> order_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t virtual_time_ QUORATE_GUARDED_BY(mutex_) = 0;
  bool exhausted_ QUORATE_GUARDED_BY(mutex_) = false;  // a flow that holds nothing has to wait
  bool dispatching_ QUORATE_GUARDED_BY(mutex_) = false;
};

}  // namespace quorate::server::budget
