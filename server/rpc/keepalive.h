// Keepalive: decides when the server pings a silent client, and when it disconnects it.
//
// A client that vanished without closing its connection would keep its watches open forever. So a
// silent client gets a ping after `interval`, and must send something within `timeout`, if only the
// ping acknowledgement.
//
// Thread: the loop.
#pragma once

#include <chrono>
#include <cstdint>
#include <utility>

namespace quorate::server::rpc {

class Keepalive {
 public:
  using Time = std::chrono::steady_clock::time_point;

  // If one of the two is 0, the server never pings.
  Keepalive(std::chrono::nanoseconds interval, std::chrono::nanoseconds timeout, Time now)
      : interval_(interval), timeout_(timeout), heard_(now) {}

  bool enabled() const { return interval_.count() > 0 && timeout_.count() > 0; }
  void Heard(Time now) { heard_ = now; }  // anything
  void PingAnswered() { pinged_ = false; }

  enum class Step : std::uint8_t { kWait, kPing, kGiveUp };
  // What to do now, and when to ask again. The first time is one interval after the beginning.
  std::pair<Step, std::chrono::nanoseconds> Next(Time now) {
    const std::chrono::nanoseconds silent = now - heard_;
    if (pinged_ && silent >= timeout_) return {Step::kGiveUp, {}};
    pinged_ = silent >= interval_;
    if (pinged_) return {Step::kPing, timeout_};
    return {Step::kWait, interval_ - silent};
  }

 private:
  const std::chrono::nanoseconds interval_;
  const std::chrono::nanoseconds timeout_;
  Time heard_;
  bool pinged_ = false;  // and the answer did not come yet
};

}  // namespace quorate::server::rpc
