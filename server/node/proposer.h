// Proposer: proposals on their way through the log, and the clients that wait for them.
//
// A proposal that finds no leader is parked and goes out as soon as there is one. A proposal that
// went out is never proposed again, since it may still be committed. Each proposal is answered
// once: when its entry is applied, or with an error, such as a timeout.
//
// While a leader gathers proposals for its next write (batch_policy.h) or transfers leadership,
// proposals that followers have forwarded wait here, too. Their clients wait at the followers.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <unordered_map>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "server/node/inbox.h"
#include "server/raft/core.h"

namespace quorate::server::node {

struct ProposerLimits {
  std::size_t waiting_max = 65536;            // proposals without an answer
  std::size_t queued_bytes_max = 64U << 20U;  // bytes parked while there is no leader
};

class Proposer {
 public:
  using Instant = io::Clock::Instant;

  explicit Proposer(std::chrono::nanoseconds timeout, ProposerLimits limits = {})
      : timeout_(timeout), limits_(limits) {}

  // Queues the proposal for the next Flush and remembers its client; or answers "too many
  // requests".
  void Take(Proposal&& proposal, Instant now);
  // Hands everything queued and parked to the core.
  void Flush(raft::Core& core);

  // A message with proposals from a follower waits until StepGathered.
  void Gather(raft::Message message);
  bool has_gathered() const { return !gathered_.empty(); }
  // Hands these messages to the core.
  void StepGathered(raft::Core& core);

  bool Waits(std::uint64_t id) const { return waiters_.contains(id); }
  void Answer(std::uint64_t id, Result<std::string> answer);
  // The proposal is applied, and its answer follows later. So it neither times out nor gets lost.
  void Defer(std::uint64_t id);
  void FailDeferred(const Error& error);
  // Answers proposals that have waited too long; `why` makes the error from the time when a
  // proposal started.
  void Expire(Instant now, const std::function<Error(Instant started)>& why);
  void FailAll(const Error& error);
  // The number of the last proposal that was forwarded to a leader; 0: none yet.
  std::uint64_t forwarded() const { return forwarded_; }
  // Answers the forwarded proposals up to that number; `why` as above.
  void FailForwarded(std::uint64_t upto, const std::function<Error(Instant started)>& why);

  std::size_t waiting() const { return waiters_.size(); }
  // Of the proposals that were not handed to the core yet.
  std::size_t queued_bytes() const { return queued_bytes_ + gathered_bytes_; }
  // How many were answered by an error instead of their entry, since the start.
  std::uint64_t failed() const { return failed_; }

 private:
  struct Waiter {
    Instant started;
    Node::Answer done;
    std::uint64_t forwarded;  // its number among the forwarded ones; 0: not forwarded
    bool deferred = false;
  };
  struct Queued {
    std::uint64_t id;
    raft::EntryType type;
    raft::Payload data;
    bool leading;
  };

  void RefuseUnlessLeading(const raft::Core& core);
  bool FlushNormal(raft::Core& core, std::size_t begin, std::size_t end);
  void Refuse(std::uint64_t id, Error why);
  bool Settle(raft::Proposed outcome, std::size_t begin, std::size_t end);

  const std::chrono::nanoseconds timeout_;
  const ProposerLimits limits_;
  std::unordered_map<std::uint64_t, Waiter> waiters_;
  std::deque<std::pair<Instant, std::uint64_t>> started_;  // by time; some may be answered already
  std::vector<Queued> queue_;                              // not proposed yet
  std::size_t queued_bytes_ = 0;
  std::size_t leading_queued_ = 0;    // how many of the queue only a leader may propose
  std::vector<raft::Payload> batch_;  // scratch of Flush
  std::vector<raft::Message> gathered_;
  std::size_t gathered_bytes_ = 0;
  std::uint64_t failed_ = 0;
  std::uint64_t forwarded_ = 0;
};

}  // namespace quorate::server::node
