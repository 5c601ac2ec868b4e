// CallCount: counts one gRPC call in the counters of its method: its start, its end and its time.
//
// A call may end in several ways at once: the handler answers while the client goes away. Only the
// first end counts.
//
// Thread: the loop.
#pragma once

#include <chrono>
#include <utility>

#include "foundation/net/event_loop.h"
#include "server/rpc/method_counters.h"

namespace quorate::server::rpc {

class CallCount {
 public:
  // `timed`: the time until End is counted, too. The counters must live until then.
  void Start(MethodCounters& counters, bool timed) {
    counters_ = &counters;
    counters.started.fetch_add(1, std::memory_order_relaxed);
    if (timed) began_ = net::EventLoop::Now();
  }
  // Does nothing before Start and after the first End.
  void End(int code) {
    MethodCounters* const counters = std::exchange(counters_, nullptr);
    if (counters == nullptr) return;
    counters->Ended(code);
    if (began_ != kNotTimed) counters->Took(net::EventLoop::Now() - began_);
  }

 private:
  static constexpr std::chrono::steady_clock::time_point kNotTimed{};

  MethodCounters* counters_ = nullptr;  // null while the call is not running
  std::chrono::steady_clock::time_point began_ = kNotTimed;
};

}  // namespace quorate::server::rpc
