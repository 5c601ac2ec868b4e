// SendQueue: the messages that wait to be sent on one HTTP/2 stream.
//
// The client's flow-control window decides how much may leave, so a message may leave in parts, and
// many small ones at once. Large messages are shared with the connection instead of copied.
//
// Thread: the loop.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "foundation/base/byte_source.h"
#include "foundation/net/connection.h"
#include "server/rpc/grpc_wire.h"

namespace quorate::server::rpc {

class SendQueue {
 public:
  // Adds `shared`, or `bytes` if that is null; with gRPC's prefix before them, if `prefixed`.
  // Returns by how many bytes the queue has grown.
  std::size_t Push(std::string bytes, std::shared_ptr<const std::string> shared, bool prefixed);
  // Adds only the prefix of a gRPC message of this size.
  std::size_t PushPrefix(std::size_t message_bytes);
  // Adds bytes that are read from `source` frame by frame.
  std::size_t Push(std::shared_ptr<ByteSource> source);
  // Writes `frame_header` and moves the first `count` bytes after it. REQUIRES: count <= bytes().
  void WriteTo(net::Connection& out, std::size_t count, std::string_view frame_header = {});
  void Clear();

  std::size_t bytes() const { return bytes_; }
  // Returns true when the queue has fallen to half of its highest size, which is a good time to add
  // more. Then returns false until StartPeak.
  bool TakeDrained() { return bytes_ <= peak_ / 2 && !std::exchange(drained_taken_, true); }
  void StartPeak() {
    peak_ = bytes_;
    drained_taken_ = false;
  }

 private:
  struct Piece {
    std::string owned;
    std::shared_ptr<const std::string> shared;
    std::shared_ptr<ByteSource> source;
    std::array<char, kPrefixBytes> prefix{};
    std::uint8_t prefix_size = 0;
    std::size_t offset = 0;  // into prefix and message together

    std::size_t message_size() const {
      return source != nullptr ? source->size() : shared != nullptr ? shared->size() : owned.size();
    }
    std::size_t left() const { return prefix_size + message_size() - offset; }
    // Writes `header` and moves the next `count` bytes of the message, which follows the prefix.
    void WriteMessage(net::Connection& out, std::string_view header, std::size_t count);
  };

  std::size_t Add(Piece piece, bool prefixed);

  std::vector<Piece> pieces_;
  std::size_t head_ = 0;   // the first of pieces_ that is not sent
  std::size_t bytes_ = 0;  // of all pieces, without what is sent
  std::size_t peak_ = 0;   // the most that bytes_ was since StartPeak
  bool drained_taken_ = false;
};

}  // namespace quorate::server::rpc
