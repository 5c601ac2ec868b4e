// HeldMemory: the reservations of one call. Ends the call if its client stalls while other requests
// wait for that memory. A client that is slow, or in nobody's way, is left alone.
//
// Thread: the loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <utility>

#include "foundation/net/event_loop.h"
#include "server/budget/pool.h"

namespace quorate::server::rpc {

inline constexpr std::chrono::milliseconds kStallTimeout{5000};

class HeldMemory {
 public:
  // A number that changes when the client sends or reads; nullopt: nothing waits for the client.
  using Progress = std::function<std::optional<std::uint64_t>()>;

  // `evict` may destroy this object.
  HeldMemory(net::EventLoop& loop, std::chrono::milliseconds stall_timeout, Progress progress,
             std::function<void()> evict);

  // Keeps the reservation until the call has sent so many bytes. REQUIRES: `until` does not
  // descend.
  void Add(budget::ReservationPtr reservation, std::uint64_t until = UINT64_MAX);
  void ReleaseTo(std::uint64_t sent_bytes);
  // Ends the call after a stall of this length even if nothing waits.
  void LimitStall(std::chrono::milliseconds stall_max) { stall_max_ = stall_max; }

 private:
  void Check();
  void ScheduleCheck();

  const std::chrono::milliseconds stall_timeout_;
  const Progress progress_;
  const std::function<void()> evict_;
  std::deque<std::pair<std::uint64_t, budget::ReservationPtr>> held_;
  std::optional<std::uint64_t> last_progress_;
  // Counted in checks, so that a loop that was held up does not blame the client.
  std::chrono::milliseconds stalled_{0};
  std::chrono::milliseconds stall_max_ = std::chrono::milliseconds::max();
  net::Timer timer_;
};

}  // namespace quorate::server::rpc
