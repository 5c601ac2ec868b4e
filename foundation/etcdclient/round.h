// Round: the endpoints that one pass of a call has not tried yet, and which of them to try next.
//
// The endpoints are dialed together, so one that is silent does not hold up the others. The
// preferred one has a short head start: while it is healthy, the client opens no other connection.
// An endpoint that the client has just left is the last one. It may hang although it is connected,
// so the others get a longer head start over it.
//
// Thread: one.
// Source: RFC 8305, "Happy Eyeballs" (the head start).
#pragma once

#include <chrono>
#include <memory>
#include <vector>

#include "foundation/etcdclient/dialer.h"

namespace quorate::etcdclient {

class Round {
 public:
  struct Choice {
    std::size_t index;  // of the endpoint
    Connected connected;
  };

  // dialers: one for each endpoint; null counts as refused. The order of preference begins at the
  // index `preferred`, and wraps around.
  Round(std::vector<std::shared_ptr<Dialer>> dialers, std::size_t preferred);

  bool empty() const { return left_.empty(); }

  // Waits until an endpoint is connected, all have refused, or the time is up. Returns the first
  // one that is connected, else the first that is still connecting, else the first.
  // REQUIRES: !empty().
  Choice Await(std::chrono::milliseconds timeout) const;

  void Remove(std::size_t index);

 private:
  // Checks each endpoint once. Only the first that is still connecting gets `wait`. The last is
  // passed over for such an endpoint if `avoids_last`.
  Choice Poll(std::chrono::milliseconds wait, bool avoids_last) const;

  const std::vector<std::shared_ptr<Dialer>> dialers_;
  std::vector<std::size_t> left_;  // in the order of preference
};

}  // namespace quorate::etcdclient
