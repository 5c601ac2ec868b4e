// Answer: what one HTTP/2 stream sends: headers, queued messages, and finally a status.
//
// nghttp2 asks for the next DATA frame whenever the client's flow-control windows have room. If
// nothing is queued then, nghttp2 waits, and must be told when there is more.
//
// Thread: the loop.
#pragma once

#include <algorithm>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "server/rpc/answer_budget.h"
#include "server/rpc/send_queue.h"

namespace quorate::server::rpc {

class Answer {
 public:
  SendQueue queue;
  AnswerBudget::Share share;  // as long as the answer waits to be read
  bool reserved = false;      // the handler has reserved its memory, so it needs no share
  // The client used an encoding that is not known here, so the error lists the supported ones.
  bool names_encodings = false;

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
