// PendingReservation: a reservation for a task that runs in steps, and checks whether it has come.
//
// Ownership: destroying or replacing it releases the memory, or leaves the pool's queue.
// Thread: one. `wake` is called on any.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <utility>

#include "foundation/base/mutex.h"
#include "server/budget/pool.h"

namespace quorate::server::budget {

class PendingReservation {
 public:
  PendingReservation() = default;  // of nothing
  // Calls `wake` when a request that had to wait is granted.
  PendingReservation(Pool& pool, Client client, std::size_t bytes,
                     const std::function<void()>& wake)
      : bytes_(bytes), slot_(std::make_shared<Slot>()) {
    slot_->Set(pool.TryReserve(client, bytes));
    if (!waits()) return;
    const std::weak_ptr<Slot> weak = slot_;
    const auto granted = [weak, wake](ReservationPtr memory) {
      const std::shared_ptr<Slot> slot = weak.lock();
      if (slot == nullptr) return;
      slot->Set(std::move(memory));
      wake();
    };
    pool.Reserve(client, bytes, granted, [weak] { return weak.expired(); });
  }

  std::size_t bytes() const { return bytes_; }
  bool waits() const { return slot_ != nullptr && slot_->Get() == nullptr; }
  ReservationPtr get() const { return slot_ == nullptr ? nullptr : slot_->Get(); }

 private:
  class Slot {
   public:
    void Set(ReservationPtr memory) {
      const MutexLock lock(mutex_);
      memory_ = std::move(memory);
    }
    ReservationPtr Get() {
      const MutexLock lock(mutex_);
      return memory_;
    }

   private:
    Mutex mutex_;
    ReservationPtr memory_ QUORATE_GUARDED_BY(mutex_);
  };

  std::size_t bytes_ = 0;
  std::shared_ptr<Slot> slot_;
};

}  // namespace quorate::server::budget
