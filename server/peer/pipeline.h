// Pipeline: sends messages as single requests, POST /raft, while a peer's streams are not
// connected.
//
// Thread: the peer loop.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "foundation/http/http_client.h"
#include "server/peer/options.h"
#include "server/peer/traffic.h"

namespace quorate::server::peer {

class Pipeline {
 public:
  Pipeline(http::HttpClient& client, const Options& options, MemberId peer, Events& events,
           std::shared_ptr<Traffic> traffic);

  void SetUrls(std::vector<std::string> urls);
  // False: too many are waiting; the message was not taken.
  bool Post(const raft::Message& message);

 private:
  static constexpr std::size_t kInFlightMax = 4;
  static constexpr std::size_t kWaitingMax = 64;

  struct State;
  static void Pump(const std::shared_ptr<State>& state);
  static void Finish(const std::shared_ptr<State>& state, Result<http::HttpResponse> answer);

  std::shared_ptr<State> state_;
};

}  // namespace quorate::server::peer
