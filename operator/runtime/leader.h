// LeaderElection: lets at most one operator act, by a coordination.k8s.io/v1 Lease.
//
// Another holder counts as gone when its record has not changed for the whole lease duration,
// measured by this process's own clock since it first saw the record. A holder that cannot renew
// the lease within the deadline stops leading for good, and the program exits. A lease cannot stop
// a request that is already under way, so every destructive step has preconditions of its own.
//
// Invariants: leading() is false once renew_deadline has passed since the last successful renewal
// began, even if nobody calls Step(). lease duration > renew deadline > retry.
// Ownership: borrows client (one without may_write), clock and random.
// Thread: Step() and Release() from one thread at a time; leading() from any.
// Source: client-go leaderelection (times and record).
#pragma once

#include <atomic>
#include <chrono>
#include <string>

#include "foundation/base/result.h"
#include "foundation/io/clock.h"
#include "foundation/io/random.h"
#include "operator/kube/client.h"

namespace quorate::op::runtime {

class LeaderElection {
 public:
  struct Options {
    std::string ns = "default";
    std::string name = "quorate-operator";
    std::string identity;  // unique to this process
    std::chrono::seconds lease_duration{15};
    std::chrono::milliseconds renew_deadline{10'000};
    std::chrono::milliseconds retry{2'000};
  };
  enum class State { kWaiting, kLeading, kLost };

  LeaderElection(kube::Client& client, io::Clock& clock, io::Random& random, Options options);

  // Tries to get or renew the lease if that is due; otherwise does nothing.
  State Step();
  // When Step() has to be called again.
  io::Clock::Instant next_step() const { return next_step_; }

  // Whether this process may act now.
  bool leading() const;
  // The last known holder of the lease; empty: nobody.
  const std::string& holder() const { return holder_; }

  // Gives up the lease, so that another process can take over at once. Does nothing if not leading.
  void Release();

 private:
  bool TryOnce();
  bool Seize(const kube::Json& lease);
  kube::Json MakeSpec(const kube::Json* old) const;

  kube::Client& client_;
  io::Clock& clock_;
  io::Random& random_;
  const Options options_;
  State state_ = State::kWaiting;
  io::Clock::Instant next_step_{};
  std::atomic<std::int64_t> valid_until_{0};  // ns of the monotonic clock; 0: never led
  std::string holder_;
  std::string seen_record_;       // the last known spec of the lease
  io::Clock::Instant seen_at_{};  // when it changed
};

}  // namespace quorate::op::runtime
