// StreamWriter: this member's side of a stream that a peer has opened: an endless answer that
// carries messages to the peer.
//
// When a peer opens the stream again, the new stream replaces the old one, which is cut off unless
// the peer says that it still reads there. Bytes that the socket
// does not take yet are bounded: beyond the limit messages are dropped, and raft repairs the loss.
// When a stream that carried messages ends, `lost` is called, because the last messages may not
// have arrived.
//
// Thread: the peer loop.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/http/http_server.h"
#include "foundation/net/event_loop.h"
#include "server/peer/frames.h"
#include "server/peer/options.h"

namespace quorate::server::peer {

class StreamWriter {
 public:
  StreamWriter(net::EventLoop& loop, StreamKind kind, std::chrono::nanoseconds heartbeat,
               std::function<void()> lost);
  ~StreamWriter();

  void Attach(std::shared_ptr<http::HttpExchange> exchange, http::Headers headers);
  void Close();
  bool attached() const { return exchange_ != nullptr; }

  // False: not attached, or too much is unsent; the message was not taken.
  bool Write(const raft::Message& message);
  // Sends everything written since the last flush as one piece; returns its size in bytes.
  std::size_t Flush();

 private:
  void Beat();
  void EndInOrder();

  const StreamKind kind_;
  const std::chrono::nanoseconds heartbeat_;
  net::Timer timer_;
  std::shared_ptr<http::HttpExchange> exchange_;
  std::unique_ptr<FrameEncoder> encoder_;
  std::string buffer_;
  const std::function<void()> lost_;
  bool wrote_ = false;               // since the last beat
  bool carried_ = false;             // whether it carried messages since it was attached
  std::shared_ptr<int> generation_;  // of the present stream; late calls for older ones are ignored
};

}  // namespace quorate::server::peer
