// Repeats the start of a stream that an unfit member has turned away.
//
// A unary call finds another member by itself. A stream learns of the refusal only from its first
// read, so its user has to begin again. The client then opens it on the next endpoint.
//
// Thread: any.
#pragma once

#include <chrono>

#include "foundation/base/result.h"
#include "foundation/base/unfit_reason.h"
#include "foundation/etcdclient/connection.h"

namespace quorate::etcdclient {

inline bool IsFromUnfitMember(const Error& error) {
  return error.code == Code::kUnavailable && FindUnfitTag(error.message).has_value();
}

// `attempt` returns a Status or a Result. Gives up after the call's timeout, or 5 s without one.
template <typename Attempt>
auto RepeatWhileUnfit(const CallOptions& options, const Attempt& attempt) {
  using std::chrono::milliseconds;
  const milliseconds timeout = options.timeout.value_or(milliseconds(0));
  const auto end =
      std::chrono::steady_clock::now() + (timeout.count() > 0 ? timeout : milliseconds(5000));
  while (true) {
    auto result = attempt();
    if (result.ok() || !IsFromUnfitMember(result.error()) ||
        std::chrono::steady_clock::now() >= end)
      return result;
    Pause(milliseconds(25));
  }
}

}  // namespace quorate::etcdclient
