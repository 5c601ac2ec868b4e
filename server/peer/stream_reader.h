// StreamReader: opens a peer's stream, hands on its messages, and opens it again whenever it ends.
//
// The peer's URLs are tried in turn, and each name is resolved anew. After the end of a stream that
// was open for a while, the next attempt follows at once, since it shows whether the peer is still
// there. A stream that is silent for the read timeout is dropped: a living peer sends heartbeats.
//
// If TLS is switched on or off, an open stream must not go on as it is, and the messages in it must
// not be lost. So another reader takes over: this one is retired, reads to the end of its stream,
// and says nothing more. The peer ends that stream when it gets the new one. A stream that is still
// being opened is not retired before it is open: the peer may get the two requests in either order,
// and keeps the later one.
//
// Thread: the peer loop.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "foundation/http/http_client.h"
#include "foundation/net/event_loop.h"
#include "server/peer/frames.h"
#include "server/peer/options.h"
#include "server/peer/traffic.h"

namespace quorate::server::peer {

bool UsesTls(const std::vector<std::string>& urls);

class StreamReader {
 public:
  enum class Change {
    kConnected,
    kEnded,
    kNobodyThere,  // after the end of the stream, the next attempt got no answer
  };

  StreamReader(net::EventLoop& loop, http::HttpClient& client, const Options& options,
               StreamKind kind, MemberId peer, Events& events, Traffic& traffic,
               std::function<void(Change)> connection_changed);
  ~StreamReader();

  // Starts, or continues with other URLs: an open stream, or one that is being opened, stays, and
  // only the next one uses the new URLs.
  void Start(std::vector<std::string> urls);
  // Does the same in place of a reader that is still connected.
  void TakeOver(std::vector<std::string> urls);
  void Retire() { urls_.clear(); }
  bool connected() const { return connected_; }
  // Whether the present stream, or the attempt to open it, began when the URLs were those of TLS.
  bool began_with_tls() const { return began_with_tls_; }

 private:
  void Dial();
  void OnHead(const http::HttpResponse& head);
  void OnData(std::string_view bytes);
  void OnEnd(const Status& status);
  void Retry(std::chrono::milliseconds delay);

  const Options& options_;
  const StreamKind kind_;
  const MemberId peer_;
  http::HttpClient& client_;
  Events& events_;
  Traffic& traffic_;
  const std::function<void(Change)> connection_changed_;
  net::Timer timer_;
  std::vector<std::string> urls_;
  std::size_t next_url_ = 0;
  std::shared_ptr<http::HttpCall> call_;
  std::shared_ptr<int> generation_;  // of the present call; callbacks of earlier calls are ignored
  std::unique_ptr<FrameDecoder> decoder_;
  std::vector<raft::Message> messages_;
  std::string refusal_;  // the body of an answer other than 200
  int status_ = 0;
  bool connected_ = false;
  bool ended_ = false;   // the attempt before this one was connected
  bool renews_ = false;  // see TakeOver; until connected
  bool began_with_tls_ = false;
  std::chrono::steady_clock::time_point connected_at_;
  std::string last_complaint_;  // the same text is logged once, not at each attempt
};

}  // namespace quorate::server::peer
