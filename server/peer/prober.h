// Prober: measures the round-trip time to another member, as etcd does: GET /raft/probing.
//
// Only a request on a connection that was open before is measured: opening one costs another round
// trip.
//
// Thread: the peer loop.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "server/peer/traffic.h"

namespace quorate::server::peer {

class Prober {
 public:
  Prober(net::EventLoop& loop, http::HttpClient& client, Traffic& traffic)
      : client_(client), traffic_(traffic), timer_(loop) {}

  // From now on probes the first of these URLs.
  void SetUrls(const std::vector<std::string>& urls);

 private:
  void Probe();

  http::HttpClient& client_;
  Traffic& traffic_;
  net::Timer timer_;
  std::string url_;
  bool warm_ = false;  // the connection of the last request can be used again
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::peer
