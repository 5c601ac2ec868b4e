// CallDeadline: a call's deadline, and its entry in the loop's list of deadlines.
//
// Invariants: the list has the stream from Set until Drop or Passed, so one of these must be called
//   before the stream is destroyed.
// Thread: when() any, once the deadline is set; the rest the loop.
#pragma once

#include <chrono>
#include <optional>

#include "server/rpc/loop_context.h"

namespace quorate::server::rpc {

class CallDeadline {
 public:
  void Set(LoopContext& context, std::chrono::steady_clock::time_point when, H2Stream* stream) {
    when_ = when;
    key_ = context.AddDeadline(when, stream);
  }
  std::optional<std::chrono::steady_clock::time_point> when() const { return when_; }

  // The call has ended.
  void Drop(LoopContext& context) {
    if (key_.has_value()) context.RemoveDeadline(*key_);
    key_.reset();
  }
  // The loop has taken the call off its list, because the deadline has passed.
  void Passed() { key_.reset(); }

 private:
  std::optional<std::chrono::steady_clock::time_point> when_;  // nullopt: no deadline
  std::optional<LoopContext::DeadlineKey> key_;
};

}  // namespace quorate::server::rpc
