#include "server/rpc/send_queue.h"

#include <algorithm>

#include "foundation/base/shared_buffer.h"

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kShareMin = std::size_t{16} << 10;  // larger messages are shared, not copied

}  // namespace

std::size_t SendQueue::Push(std::string bytes, std::shared_ptr<const std::string> shared,
                            bool prefixed) {
  Piece piece;
  if (shared != nullptr) {
    piece.shared = std::move(shared);
  } else if (bytes.size() >= kShareMin) {
    piece.shared = std::make_shared<const std::string>(std::move(bytes));
  } else {
    piece.owned = std::move(bytes);
  }
  return Add(std::move(piece), prefixed);
}

std::size_t SendQueue::PushPrefix(std::size_t message_bytes) {
  const auto prefix = MakePrefix(message_bytes);
  return Push(std::string(prefix.begin(), prefix.end()), nullptr, false);
}

std::size_t SendQueue::Push(std::shared_ptr<ByteSource> source) {
  Piece piece;
  piece.source = std::move(source);
  return Add(std::move(piece), false);
}

std::size_t SendQueue::Add(Piece piece, bool prefixed) {
  if (prefixed) {
    piece.prefix = MakePrefix(piece.message_size());
    piece.prefix_size = kPrefixBytes;
  }
  bytes_ += piece.left();
  peak_ = std::max(peak_, bytes_);
  return pieces_.emplace_back(std::move(piece)).left();
}

void SendQueue::Piece::WriteMessage(net::Connection& out, std::string_view header,
                                    std::size_t count) {
  const std::size_t begin = offset - prefix_size;
  offset += count;
  if (source != nullptr) {
    // TLS can encrypt a frame that is in one buffer without copying it first.
    const std::shared_ptr<char> frame = MakeSharedBuffer(header.size() + count);
    header.copy(frame.get(), header.size());
    source->Read({frame.get() + header.size(), count});
    out.Write(frame, {frame.get(), header.size() + count});
    return;
  }
  out.Write(header);
  if (shared != nullptr) {
    out.Write(shared, std::string_view(*shared).substr(begin, count));
  } else {
    out.Write(std::string_view(owned).substr(begin, count));
  }
}

void SendQueue::WriteTo(net::Connection& out, std::size_t count, std::string_view frame_header) {
  bytes_ -= count;
  if (count == 0) out.Write(frame_header);
  while (count > 0) {
    Piece& piece = pieces_[head_];
    if (piece.offset < piece.prefix_size) {
      const std::size_t part = std::min(count, piece.prefix_size - piece.offset);
      out.Write(std::exchange(frame_header, {}));
      out.Write(std::string_view(piece.prefix.data() + piece.offset, part));
      piece.offset += part;
      count -= part;
      if (piece.offset < piece.prefix_size) break;  // the frame ends within the prefix
    }
    if (const std::size_t part = std::min(count, piece.left()); part > 0) {
      piece.WriteMessage(out, std::exchange(frame_header, {}), part);
      count -= part;
    }
    if (piece.left() == 0) {
      piece = Piece();
      ++head_;
    }
  }
  if (head_ == pieces_.size()) {
    pieces_.clear();
    head_ = 0;
  } else if (head_ >= 64) {
    pieces_.erase(pieces_.begin(), pieces_.begin() + static_cast<std::ptrdiff_t>(head_));
    head_ = 0;
  }
}

void SendQueue::Clear() {
  pieces_.clear();
  head_ = 0;
  bytes_ = 0;
}

}  // namespace quorate::server::rpc
