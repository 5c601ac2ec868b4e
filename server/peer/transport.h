// Transport: rafthttp, the protocol between the members, as etcd's members speak it.
//
// Each side opens two streams to the other over HTTP/1.1, in TLS if the URL begins with https://,
// and reads messages from them. While streams are down, messages travel as single requests. A
// snapshot is one long request. Everything runs on one event loop.
//
// Ownership: borrows the loop, clock, disk and events; all outlive it.
// Thread: Send, SendSnapshot, UpdatePeers and ConnectedSince from any; Serve on the peer loop.
// Source: etcd server/etcdserver/api/rafthttp.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/log_rate_limiter.h"
#include "foundation/base/mutex.h"
#include "foundation/http/http_client.h"
#include "foundation/http/http_server.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"
#include "foundation/net/event_loop.h"
#include "server/peer/options.h"
#include "server/peer/remote.h"
#include "server/peer/snapshot_receiver.h"

namespace quorate::server::peer {

using PeerUrls = std::map<MemberId, std::vector<std::string>>;

class Transport {
 public:
  struct Parts {
    net::EventLoop* loop;
    const io::Clock* clock;
    io::Disk* disk;
    Background background;
    Events* events;
  };

  Transport(Options options, Parts parts);
  // Calls Stop().
  ~Transport();
  Transport(const Transport&) = delete;
  Transport& operator=(const Transport&) = delete;

  void Send(std::vector<raft::Message>& messages);
  void SendSnapshot(raft::Message message, std::shared_ptr<SnapshotBody> body,
                    std::function<void(bool delivered)> done);
  // Adds members, and changes the URLs of known ones. A member that is not listed stays until it
  // was removed from the cluster: while old entries of the log are replayed, the list lacks members
  // that joined later, although messages may already go to them.
  void UpdatePeers(const PeerUrls& peers);
  std::optional<io::Clock::Instant> ConnectedSince(MemberId member) const;
  // Calls visit for each other member. Any thread.
  void ForEachTraffic(const std::function<void(MemberId, const Traffic&)>& visit) const;

  // Ends all connections to other members; later requests are refused. Call it before the server
  // that hands requests to Serve() is stopped, because open streams would keep that server from
  // ending. REQUIRES: not on the loop.
  void Stop();

  // Answers a request under /raft. On the loop.
  void Serve(std::shared_ptr<http::HttpExchange> exchange);

  const Options& options() const { return options_; }

 private:
  using RemotePtr = std::shared_ptr<Remote>;

  void SendNow(std::vector<raft::Message>& messages);
  RemotePtr MakeRemote(MemberId member);
  Remote* Find(MemberId member);
  void ServeStream(std::shared_ptr<http::HttpExchange> exchange);
  void ServeMessage(const std::shared_ptr<http::HttpExchange>& exchange);
  void TakeMessage(http::HttpExchange& exchange, std::string body);
  bool Refused(http::HttpExchange& exchange, const char* method);

  const Options options_;
  const Parts parts_;
  std::unique_ptr<http::HttpClient> client_;
  std::map<MemberId, RemotePtr> remotes_;  // loop only
  // Members that contacted us (X-PeerURLs) before our log named them.
  std::map<MemberId, RemotePtr> strangers_;  // loop only
  mutable Mutex mutex_;
  std::map<MemberId, RemotePtr> shared_ QUORATE_GUARDED_BY(mutex_);  // remotes_, for other threads
  const std::shared_ptr<std::size_t> posted_bytes_ = std::make_shared<std::size_t>(0);
  const Receptions receptions_ = std::make_shared<std::atomic<int>>(0);
  log::LogRateLimiter refusals_;
  std::shared_ptr<int> alive_ = std::make_shared<int>(0);
};

}  // namespace quorate::server::peer
