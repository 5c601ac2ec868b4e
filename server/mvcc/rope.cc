#include "server/mvcc/rope.h"

#include <utility>

#include "foundation/base/check.h"

namespace quorate::server::mvcc {
namespace {

constexpr std::size_t kPieceBytesMin = std::size_t{16} << 10U;
constexpr std::size_t kTailBytesMax = std::size_t{64} << 10U;

}  // namespace

void Rope::Reserve(std::size_t bytes) {
  tail_.reserve(bytes);
  is_reserved_ = true;
}

void Rope::Append(std::string bytes) {
  if (is_reserved_ || tail_.size() + bytes.size() < kPieceBytesMin) {
    tail_ += bytes;
    return;
  }
  piece_bytes_ += tail_.size() + bytes.size();
  if (!tail_.empty()) pieces_.push_back(std::exchange(tail_, {}));
  pieces_.push_back(std::move(bytes));
}

void Rope::SealLongTail() {
  if (is_reserved_ || tail_.size() < kTailBytesMax) return;
  piece_bytes_ += tail_.size();
  pieces_.emplace_back(tail_);
  tail_.clear();
}

void Rope::Prepend(std::string bytes) {
  piece_bytes_ += bytes.size();
  pieces_.insert(pieces_.begin(), std::move(bytes));
}

void Rope::Replace(std::size_t offset, std::size_t count, std::string_view bytes) {
  std::string* piece = &tail_;
  std::size_t begin = piece_bytes_;
  for (std::size_t i = pieces_.size(); begin > offset; begin -= piece->size()) {
    piece = &pieces_[--i];
  }
  CHECK(offset - begin + count <= piece->size());
  piece->replace(offset - begin, count, bytes);
  if (piece != &tail_) piece_bytes_ = piece_bytes_ - count + bytes.size();
}

std::string Rope::Flatten() && {
  return is_flat() ? std::move(tail_) : ReadAll();
}

void Rope::Read(std::span<char> out) {
  while (!out.empty() && next_piece_ < pieces_.size()) {
    std::string& piece = pieces_[next_piece_];
    const std::size_t count = piece.copy(out.data(), out.size(), next_byte_);
    out = out.subspan(count);
    next_byte_ += count;
    if (next_byte_ < piece.size()) return;
    std::string().swap(piece);
    ++next_piece_;
    next_byte_ = 0;
  }
  if (out.empty()) return;
  CHECK(next_byte_ + out.size() <= tail_.size());
  next_byte_ += tail_.copy(out.data(), out.size(), next_byte_);
}

}  // namespace quorate::server::mvcc
