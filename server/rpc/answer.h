// Answer: what one HTTP/2 stream sends: headers, queued messages, and finally a status.
//
// nghttp2 asks for the next DATA frame whenever the client's flow-control windows have room. If
// nothing is queued then, nghttp2 waits, and must be told when there is more.
//
// Thread: the loop.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "server/rpc/send_queue.h"

namespace quorate::server::rpc {

class Answer {
 public:
  SendQueue queue;
  std::uint64_t sent_bytes = 0;
  std::size_t message_left = 0;      // bytes of the current message that are not queued yet
  bool message_reserved = false;     // the handler has reserved memory for it; see Call::Hold
  std::uint64_t reserved_until = 0;  // the bytes before this position are in some reservation
  // The client used an encoding that is not known here, so the error lists the supported ones.
  bool names_encodings = false;
  std::string_view http_status = "200";  // a literal; another one only if the request is not gRPC

  std::uint64_t end() const { return sent_bytes + queue.bytes(); }
  std::size_t unreserved_bytes() const { return end() - std::max(sent_bytes, reserved_until); }

  // Returns true the first time: the headers must be sent now.
  bool Start() { return !std::exchange(started_, true); }
  bool started() const { return started_; }

  // Nothing may be queued after this.
  void Finish(int code, std::string_view text) {
    finished_ = true;
    code_ = code;
    text_ = text;
  }
  bool finished() const { return finished_; }
  int code() const { return code_; }  // gRPC's; 0: ok
  const std::string& text() const { return text_; }

  struct Frame {
    std::size_t bytes;
    bool last;  // only the status comes after it
  };
  // The next DATA frame; nothing if nghttp2 must wait for more.
  std::optional<Frame> NextFrame(std::size_t bytes_max) {
    const std::size_t bytes = std::min(queue.bytes(), bytes_max);
    waited_for_ = queue.bytes() == 0 && !finished_;
    if (waited_for_) return std::nullopt;
    return Frame{bytes, finished_ && bytes == queue.bytes()};
  }
  // Returns whether nghttp2 waits, and must be told that there is more.
  bool TakeWaitedFor() { return std::exchange(waited_for_, false); }

 private:
  bool started_ = false;
  bool finished_ = false;
  bool waited_for_ = false;
  int code_ = 0;
  std::string text_;
};

}  // namespace quorate::server::rpc
