// LeaderTransfer: tells the election of a leader's chosen successor from the loss of a leader.
//
// That election takes one round trip. Requests wait for it, even those that would otherwise be
// refused or dropped for lack of a leader.
//
// Thread: the raft+apply loop.
#pragma once

#include <chrono>

#include "foundation/io/clock.h"
#include "server/raft/core.h"

namespace quorate::server::node {

class LeaderTransfer {
 public:
  using Instant = io::Clock::Instant;

  explicit LeaderTransfer(std::chrono::nanoseconds election_timeout) : timeout_(election_timeout) {}

  void NoteMessage(const raft::Message& message, Instant now) {
    const bool asks_vote =
        message.type == raft::MessageType::kVote && message.context == raft::kTransferContext;
    if (asks_vote || message.type == raft::MessageType::kTimeoutNow) deadline_ = now + timeout_;
  }

  // Whether this member is giving leadership away, or awaits the successor.
  bool IsRunning(const raft::Core& core, Instant now) const {
    if (core.role() == raft::Role::kLeader) return core.transferee().value != 0;
    return core.leader().value == 0 && now < deadline_;
  }

 private:
  const std::chrono::nanoseconds timeout_;
  Instant deadline_ = Instant::min();
};

}  // namespace quorate::server::node
