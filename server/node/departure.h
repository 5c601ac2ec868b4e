// Departure: the timing of leadership transfer, graceful shutdown and exit after removal.
//
// Its three parts do not depend on each other. A transfer of leadership is answered once: when the
// target leads, or with an error. A stopping leader waits for the next leader, which needs its
// vote, and then passes on what the followers sent before they heard of it. A removed member stays
// for a while, to tell the others that the removal is committed.
//
// The election of a chosen successor takes one round trip. Requests on every member wait for it,
// even those that would otherwise be refused or dropped for lack of a leader.
//
// Thread: the raft+apply loop.
#pragma once

#include <chrono>
#include <functional>
#include <optional>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "server/node/node.h"
#include "server/raft/core.h"

namespace quorate::server::node {

class Departure {
 public:
  using Instant = io::Clock::Instant;
  struct Options {
    std::chrono::nanoseconds transfer_timeout = std::chrono::seconds(7);
    std::chrono::nanoseconds stay_max = std::chrono::seconds(2);           // stopping, or removed
    std::chrono::nanoseconds relay_time = std::chrono::milliseconds(100);  // a round trip or more
  };

  explicit Departure(Options options) : options_(options) {}

  // REQUIRES: no transfer runs.
  void BeginTransfer(MemberId target, Node::Done done, Instant now);
  bool TransferredTo(MemberId leader) const { return transfer_ && leader == transfer_->target; }
  bool TransferExpired(Instant now) const { return transfer_ && now >= transfer_->deadline; }
  // Answers the transfer, if one runs.
  void EndTransfer(Status status);

  void NoteMessage(const raft::Message& message, Instant now);
  // Whether this member is giving leadership away, or awaits the election of a successor.
  bool IsHandingOver(const raft::Core& core, Instant now) const;

  void BeginStop(std::function<void()> done, Instant now);
  bool stopping() const { return stop_done_ != nullptr; }
  // A stopping leader has chosen the member that leads next.
  void NoteNextLeader(MemberId member) { next_leader_ = member; }
  MemberId next_leader() const { return next_leader_; }  // 0: none chosen
  // Whether a stopping member stays until the next leader is elected. `undecided`: no other member
  // leads yet. `connected`: the next leader was chosen and can be reached.
  bool AwaitsNextLeader(Instant now, bool undecided, bool connected) const;
  // Whether a stopping member still stays for proposals, from the first call on.
  bool RelaysProposals(Instant now);
  // Ends the stop; the caller calls the result.
  std::function<void()> EndStop() { return std::exchange(stop_done_, nullptr); }

  // This member was removed. Only the first call counts.
  void NoteRemoved(Instant now);
  // Whether a removed member must exit now.
  bool RemovalDue(Instant now) const { return ends_at_ && now >= *ends_at_; }

 private:
  struct Transfer {
    MemberId target;
    Node::Done done;
    Instant deadline;
  };

  const Options options_;
  std::optional<Transfer> transfer_;
  std::function<void()> stop_done_;  // set: stopping
  MemberId next_leader_;             // chosen by a stopping leader; 0: none
  Instant stop_deadline_;            // until then a stopping member waits for the next leader
  std::optional<Instant> relays_until_;
  Instant successor_deadline_ = Instant::min();
  std::optional<Instant> ends_at_;  // set: this member was removed, and its process exits then
};

}  // namespace quorate::server::node
