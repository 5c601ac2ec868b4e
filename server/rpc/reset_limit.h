// ResetLimit: a token bucket for the calls that a client cancels before they are answered.
//
// Such calls cost a client nothing, so it could start them faster than any server can work
// (CVE-2023-44487). Answered calls do not count: etcd's KeepAliveOnce cancels each of its calls.
//
// Thread: the loop.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <utility>

namespace quorate::server::rpc {

class ResetLimit {
 public:
  using Time = std::chrono::steady_clock::time_point;

  ResetLimit(std::uint64_t burst, std::uint64_t per_second)
      : burst_(static_cast<double>(burst)), per_second_(static_cast<double>(per_second)) {}

  // Returns false when this one is too many, and the connection must end.
  bool Allow(Time now) {
    const std::chrono::duration<double> passed = now - std::exchange(last_, now);
    used_ = std::max(0.0, used_ - (passed.count() * per_second_)) + 1;
    return used_ <= burst_;
  }

 private:
  const double burst_;
  const double per_second_;
  double used_ = 0;
  Time last_;
};

}  // namespace quorate::server::rpc
