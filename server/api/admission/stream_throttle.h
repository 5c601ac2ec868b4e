// StreamThrottle: pauses a stream while too many of its requests wait, so that flow control slows
// down the client.
//
// Thread: Add in the stream's OnMessage; Remove on any.
#pragma once

#include <atomic>
#include <cstddef>

#include "server/rpc/call.h"

namespace quorate::server::api {

class StreamThrottle {
 public:
  static constexpr std::size_t kRequestsMax = 4096;  // fewer if they are large

  void Add(rpc::Stream& stream, std::size_t request_bytes = 0) {
    waiting_ += request_bytes + kOverheadBytes;
    if (waiting_ < kBytesMax) return;
    // The flag is set after the pause, so that no other thread can resume before it.
    stream.PauseMessages();
    paused_ = true;
    ResumeIfLow(stream);
  }
  void Remove(rpc::Stream& stream, std::size_t request_bytes = 0) {
    waiting_ -= request_bytes + kOverheadBytes;
    ResumeIfLow(stream);
  }

 private:
  static constexpr std::size_t kOverheadBytes = 256;
  static constexpr std::size_t kBytesMax = kRequestsMax * kOverheadBytes;

  void ResumeIfLow(rpc::Stream& stream) {
    if (waiting_ <= kBytesMax / 2 && paused_.exchange(false)) stream.ResumeMessages();
  }

  std::atomic<std::size_t> waiting_{0};
  std::atomic<bool> paused_{false};
};

}  // namespace quorate::server::api
