// RepeatDuringOutage: lets a long-running client wait for a cluster that has stopped responding.
//
//   auto page = TRY(RepeatDuringOutage(go_on, [&] { return client.Range(request); }));
//
// Each attempt keeps its own timeout, so that the caller can give up between two attempts.
//
// Thread: any.
#pragma once

#include <chrono>
#include <functional>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/etcdclient/connection.h"

namespace quorate::etcdclient {

// Error::reason of a write with CallOptions::one_round that reached no member, and may be repeated.
inline constexpr std::string_view kReasonNotSent = "NotSent";

// Whether the cluster was unreachable or unable to serve, and did not refuse the request itself.
inline bool IsOutage(const Error& error) {
  return error.code == Code::kUnavailable || error.code == Code::kDeadlineExceeded;
}

inline void PauseBeforeRetry() {
  Pause(std::chrono::milliseconds(100));
}

// `attempt` returns a Status or a Result, and must be safe to repeat. An Error of `go_on` ends the
// waiting and is returned.
template <typename Attempt>
auto RepeatDuringOutage(const std::function<Status()>& go_on, const Attempt& attempt)
    -> decltype(attempt()) {
  while (true) {
    auto result = attempt();
    if (result.ok() || !IsOutage(result.error())) return result;
    TRY(go_on());
    PauseBeforeRetry();
  }
}

}  // namespace quorate::etcdclient
