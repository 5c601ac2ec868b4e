// Waiter: executes the steps of a Contender until its client is at the front.
//
// A waiting client costs only memory: one watch on its predecessor's key, which nobody writes. It
// has no thread or timer.
//
// Ownership: owns the Member. While it watches, the owner must keep it; GiveUp ends that.
// Thread: the raft+apply loop.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "foundation/base/result.h"
#include "server/queue/contender.h"
#include "server/queue/member.h"
#include "server/watch/hub.h"

namespace quorate::server::queue {

class Waiter final : public watch::Sink, public std::enable_shared_from_this<Waiter> {
 public:
  using Done = std::function<void(Result<Front>)>;

  Waiter(std::unique_ptr<Member> member, EnqueueRequest enqueue, Done done)
      : member_(std::move(member)), contender_(std::move(enqueue)), done_(std::move(done)) {}

  // Calls `done` once: at the front, or after an error. After an error the client has left the
  // queue.
  void Start();
  // The client no longer waits, or could not be told that it is at the front: deletes its key, even
  // one that a request in flight is creating.
  void GiveUp();

  bool Offer(watch::Response& response) override;
  bool HasRoom() const override { return true; }

 private:
  void Take(const etcdserverpb::LeaseGrantRequest& request) { Ask(request); }
  void Take(const etcdserverpb::TxnRequest& request) { Ask(request); }
  void Take(const etcdserverpb::RangeRequest& request) { Ask(request); }
  void Take(const Deletion& deletion);
  void Take(const Front& front);
  void Take(const Error& error);

  template <typename Request>
  void Ask(const Request& request);
  void Go(const Contender::Step& step);
  void StopWatching();
  void Leave();
  void End(Result<Front> result);

  const std::unique_ptr<Member> member_;
  Contender contender_;
  Done done_;
  std::optional<watch::StreamId> watch_;
  bool woken_ = false;  // the end of this watch is posted
  bool given_up_ = false;
};

}  // namespace quorate::server::queue
