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
  if (!tail_.empty()) pieces_.emplace_back(std::exchange(tail_, {}));
  pieces_.emplace_back(std::move(bytes));
}

void Rope::Append(CachedRecord record) {
  CHECK(!is_reserved_);
  piece_bytes_ += tail_.size() + record.size();
  pieces_.emplace_back(std::exchange(tail_, {}));
  pieces_.emplace_back(std::move(record));
}

void Rope::SealLongTail() {
  if (is_reserved_ || tail_.size() < kTailBytesMax) return;
  piece_bytes_ += tail_.size();
  pieces_.emplace_back(tail_);
  tail_.clear();
}

void Rope::Prepend(std::string bytes) {
  piece_bytes_ += bytes.size();
  pieces_.emplace(pieces_.begin(), std::move(bytes));
}

void Rope::Replace(std::size_t offset, std::size_t count, std::string_view bytes) {
  std::string* piece = &tail_;
  std::size_t begin = piece_bytes_;
  for (std::size_t i = pieces_.size(); begin > offset; begin -= SizeOf(pieces_[i])) {
    piece = std::get_if<std::string>(&pieces_[--i]);
  }
  CHECK(piece != nullptr && offset - begin + count <= piece->size());
  piece->replace(offset - begin, count, bytes);
  if (piece != &tail_) piece_bytes_ = piece_bytes_ - count + bytes.size();
}

std::string Rope::Flatten() && {
  return is_flat() ? std::move(tail_) : ReadAll();
}

std::size_t Rope::SizeOf(const Piece& piece) {
  return std::visit([](const auto& bytes) { return bytes.size(); }, piece);
}

std::size_t Rope::ReadPiece(Piece& piece, std::span<char> out) const {
  if (const auto* record = std::get_if<CachedRecord>(&piece)) {
    if (record->size() <= out.size()) {
      record->CopyTo(out.data());
      return record->size();
    }
    // A record can only be decompressed as a whole.
    std::string bytes(record->size(), '\0');
    record->CopyTo(bytes.data());
    piece = std::move(bytes);
  }
  return std::get<std::string>(piece).copy(out.data(), out.size(), next_byte_);
}

void Rope::Read(std::span<char> out) {
  while (!out.empty() && next_piece_ < pieces_.size()) {
    Piece& piece = pieces_[next_piece_];
    const std::size_t count = ReadPiece(piece, out);
    out = out.subspan(count);
    next_byte_ += count;
    if (next_byte_ < SizeOf(piece)) return;
    piece.emplace<std::string>();
    ++next_piece_;
    next_byte_ = 0;
  }
  if (out.empty()) return;
  CHECK(next_byte_ + out.size() <= tail_.size());
  next_byte_ += tail_.copy(out.data(), out.size(), next_byte_);
}

}  // namespace quorate::server::mvcc
