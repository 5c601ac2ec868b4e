// RenewalForwarder: takes the lease renewals of this member's clients to the leader.
//
// A follower sends them in batches. A leader that does not know batches (etcd, or an earlier
// release) gets one request for each lease. When the leader changes, unanswered renewals go to the
// new one at once: the old one may hang, even if it is this member.
//
// A renewal fails after its own timeout, as on etcd. Patroni takes an earlier error as fatal, and
// Node's client tries no other member before the error.
//
// Ownership: must outlive the tasks of the loop.
// Thread: the raft+apply loop.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "server/api/context.h"

namespace quorate::server::api {

class RenewalForwarder {
 public:
  // Gets the leader's result (lease_renewal.h), or an error of Environment::AskLeader.
  using Done = std::function<void(const Result<std::int64_t>&)>;
  explicit RenewalForwarder(std::chrono::nanoseconds timeout) : timeout_(timeout) {}

  void Renew(const State& state, LeaseId lease, Done done);

 private:
  struct Renewal {
    LeaseId lease;
    Done done;  // null once it has timed out
    io::Clock::Instant deadline;
  };
  struct Request {
    MemberId leader;
    bool is_batch = false;
    std::vector<Renewal> renewals;
  };

  void RenewHere(const State& state, Renewal renewal);
  void Forward(const State& state, Renewal renewal);
  void SendWaiting(const State& state);
  void Send(const State& state, bool is_batch);
  void Receive(const State& state, std::uint64_t number, const Result<std::string>& body);
  void Requeue(Request& request);
  void WatchLeader(const State& state);
  void FailOverdue(const State& state);

  const std::chrono::nanoseconds timeout_;
  std::map<std::uint64_t, Renewal> confirming_;  // by this member as the leader
  std::deque<Renewal> waiting_;
  std::map<std::uint64_t, Request> in_flight_;
  std::uint64_t last_number_ = 0;
  std::optional<Term> term_without_batches_;
  bool send_posted_ = false;
  bool watches_leader_ = false;
};

}  // namespace quorate::server::api
