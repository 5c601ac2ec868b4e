// HeldMemory: the reservations of one call. Ends the call if its client stalls while other requests
// wait for that memory. A client that is slow, or in nobody's way, is left alone.
//
// Thread: the loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <utility>

#include "foundation/base/result.h"
#include "foundation/net/event_loop.h"
#include "server/budget/pool.h"

namespace quorate::server::rpc {

inline constexpr std::chrono::milliseconds kStallTimeout{5000};

// A larger reply whose handler has reserved nothing, such as that to a write, needs ChargeReply.
inline constexpr std::size_t kSmallReplyBytesMax = std::size_t{64} << 10U;
Result<budget::ReservationPtr> ChargeReply(budget::Pool& pool, budget::Client client,
                                           std::size_t bytes);

class HeldMemory {
 public:
  struct Transfer {
    std::uint64_t position = 0;  // changes when the client sends or reads
    // Set if the whole connection reads nothing. Its other calls gain nothing from the end of this
    // one.
    std::optional<std::uint64_t> paused_connection = std::nullopt;
  };
  // nullopt: nothing waits for the client.
  using Progress = std::function<std::optional<Transfer>()>;

  // `evict` may destroy this object.
  HeldMemory(net::EventLoop& loop, std::chrono::milliseconds stall_timeout, Progress progress,
             std::function<void()> evict);

  void Add(budget::ReservationPtr reservation);
  // What was added since the last call is released when the call has sent so many bytes.
  void HoldUntil(std::uint64_t sent_bytes);
  void ReleaseTo(std::uint64_t sent_bytes);

 private:
  void Check();
  void ScheduleCheck();

  const std::chrono::milliseconds stall_timeout_;
  const Progress progress_;
  const std::function<void()> evict_;
  std::list<std::pair<std::uint64_t, budget::ReservationPtr>> held_;
  std::optional<Transfer> last_progress_;
  // Counted in checks, so that a loop that was held up does not blame the client.
  std::chrono::milliseconds stalled_{0};
  net::Timer timer_;
};

}  // namespace quorate::server::rpc
