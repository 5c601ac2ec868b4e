// RequestMessages: the messages of a gRPC request, parsed from the bytes of an HTTP/2 stream.
//
//   the stream   Add(bytes), then Deliver(...), then TakeFreed()
//   the handler  Pause() and Resume(), also while it gets a message
//
// Bytes that arrive while the handler pauses keep the stream's flow-control window closed, so a
// client cannot send more than this window ahead.
//
// Errors: the call must end with the error that Deliver gives; nothing can be read after it.
// Thread: the loop.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "foundation/base/result.h"
#include "server/rpc/grpc_wire.h"

namespace quorate::server::rpc {

// What a client may send on a new stream without asking, unless the server allows more.
inline constexpr std::size_t kDefaultWindowBytes = 65535;

class RequestMessages {
 public:
  // A message may have `bytes_max` bytes, before and after it is unpacked.
  explicit RequestMessages(std::size_t bytes_max, std::size_t window_bytes = kDefaultWindowBytes)
      : bytes_max_(bytes_max), window_bytes_(window_bytes) {}

  // Takes the header grpc-encoding. Returns false when such messages cannot be read.
  bool SetEncoding(std::string_view encoding);

  // The usual case: nothing is held, and the bytes are one whole message, which is not empty. Then
  // returns that message, which need not go through the buffer.
  std::optional<std::string_view> Whole(std::string_view bytes) const {
    if (!held_.empty() || bytes.size() <= kPrefixBytes || bytes.size() > bytes_max_ ||
        bytes.front() != 0 || LengthAt(bytes) + kPrefixBytes != bytes.size()) {
      return std::nullopt;
    }
    return bytes.substr(kPrefixBytes);
  }
  void Add(std::string_view bytes);

  // Calls take(Result<std::string>&) for each complete message, until the handler pauses or `take`
  // returns false.
  template <typename Take>
  void Deliver(Take take) {
    delivering_ = true;
    while (!paused_) {
      std::optional<Result<std::string>> message = Next();
      if (!message.has_value() || !take(*message)) break;
    }
    delivering_ = false;
    held_.erase(0, std::exchange(taken_, 0));
    if (held_.empty() && held_.capacity() > kKeptBytesMax) held_.shrink_to_fit();
  }

  void Pause() { paused_ = true; }
  // Returns whether Deliver must be called now. If it is running, it continues by itself.
  bool Resume() { return std::exchange(paused_, false) && !delivering_; }
  bool paused() const { return paused_; }

  // How many bytes the client may send again, since the last call.
  std::size_t TakeFreed() { return paused_ ? 0 : std::exchange(unfreed_, 0); }
  std::size_t memory_bytes() const { return held_.capacity(); }
  // The size of the message that has begun to arrive, with its prefix; 0 if that is not known.
  std::size_t announced_bytes() const {
    return held_.size() < kPrefixBytes ? 0 : LengthAt(held_) + kPrefixBytes;
  }
  void ReserveAnnounced() { held_.reserve(announced_bytes()); }
  std::size_t size() const { return held_.size(); }
  bool empty() const { return held_.empty(); }
  void Clear();

 private:
  static constexpr std::size_t kKeptBytesMax = 1024;  // of an empty buffer

  std::optional<Result<std::string>> Next();
  Error Refuse(Error error);

  const std::size_t bytes_max_;
  const std::size_t window_bytes_;
  std::string held_;         // messages with their prefixes, the last one incomplete
  std::size_t taken_ = 0;    // so much of held_ was given out by the running Deliver
  std::size_t unfreed_ = 0;  // bytes that arrived since the last TakeFreed
  bool gzip_ = false;        // the client may send compressed messages
  bool paused_ = false;
  bool delivering_ = false;
};

}  // namespace quorate::server::rpc
