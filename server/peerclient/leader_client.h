// LeaderClient: forwards requests that only the leader can answer, waiting for a leader if
// necessary.
//
// If there is no leader, or the leader does not answer or has just been deposed, the request is
// retried every 50 ms until the request timeout. So the keep-alive stream of a lease survives an
// election, and a client that repeats a failed request at once is slowed down. "Not found" and
// "failed precondition" count as answers.
//
// Errors: `etcdserver: no leader` when there was none until the end, `etcdserver: request timed
// out` when the leader did not answer, `etcdserver: server stopped`.
// Ownership: borrows the loop; pending requests keep their state alive.
// Thread: Ask from any; `done` on any.
// Source: etcd server/etcdserver/v3_server.go, LeaseRenew and waitLeader.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/net/event_loop.h"

namespace quorate::server::peerclient {

class LeaderClient {
 public:
  using Answered = std::function<void(Result<std::string>)>;
  struct Request {
    std::string path;
    std::string body;
    std::string token;  // the caller's auth token, or empty
  };
  struct Parts {
    net::EventLoop* loop = nullptr;
    std::function<std::optional<std::vector<std::string>>()> leader_urls;  // nullopt: no leader
    std::function<void(std::vector<std::string> urls, Request, Answered)> post;
    std::function<bool()> stopped;
    std::chrono::nanoseconds patience = std::chrono::seconds(7);
  };

  explicit LeaderClient(Parts parts);

  void Ask(Request request, Answered done);

 private:
  struct State;
  const std::shared_ptr<State> state_;
};

}  // namespace quorate::server::peerclient
