#include "server/rpc/send_queue.h"

#include <algorithm>

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kShareMin = std::size_t{16} << 10;  // larger messages are shared, not copied

}  // namespace

std::size_t SendQueue::Push(std::string bytes, std::shared_ptr<const std::string> shared,
                            bool prefixed) {
  Piece& piece = pieces_.emplace_back();
  if (shared != nullptr) {
    piece.shared = std::move(shared);
  } else if (bytes.size() >= kShareMin) {
    piece.shared = std::make_shared<const std::string>(std::move(bytes));
  } else {
    piece.owned = std::move(bytes);
  }
  if (prefixed) {
    piece.prefix = MakePrefix(piece.message().size());
    piece.prefix_size = kPrefixBytes;
  }
  bytes_ += piece.left();
  peak_ = std::max(peak_, bytes_);
  return piece.left();
}

void SendQueue::WriteTo(net::Connection& out, std::size_t count) {
  bytes_ -= count;
  while (count > 0) {
    Piece& piece = pieces_[head_];
    if (piece.offset < piece.prefix_size) {
      const std::size_t part = std::min(count, piece.prefix_size - piece.offset);
      out.Write(std::string_view(piece.prefix.data() + piece.offset, part));
      piece.offset += part;
      count -= part;
      if (piece.offset < piece.prefix_size) break;  // the frame ends within the prefix
    }
    const std::string_view rest = piece.message().substr(piece.offset - piece.prefix_size);
    const std::string_view now = rest.substr(0, count);
    if (!now.empty()) {
      if (piece.shared != nullptr) {
        out.Write(piece.shared, now);
      } else {
        out.Write(now);
      }
      piece.offset += now.size();
      count -= now.size();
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
