// Rope: the bytes of a response, in pieces, so that the loop need not copy what a reader thread has
// encoded. A piece may also be a cached record, which Read decompresses into its caller's buffer.
//
// Thread: see ByteSource. Reading frees each piece that it has passed.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "foundation/base/byte_source.h"
#include "server/mvcc/cached_record.h"

namespace quorate::server::mvcc {

class Rope final : public ByteSource {
 public:
  // Short fields are appended to this.
  std::string& tail() { return tail_; }
  // Keeps the rope in one piece, for which Append copies its bytes.
  void Reserve(std::size_t bytes);
  void Append(std::string bytes);
  void Append(CachedRecord record);  // REQUIRES: not reserved
  // Begins a new piece if the tail is long, so that its growth never copies much.
  void SealLongTail();
  void Prepend(std::string bytes);
  // Replaces `count` bytes. REQUIRES: they were appended together.
  void Replace(std::size_t offset, std::size_t count, std::string_view bytes);

  bool is_reserved() const { return is_reserved_; }
  bool is_flat() const { return pieces_.empty(); }
  // Copies nothing if the rope is flat.
  std::string Flatten() &&;

  std::size_t size() const override { return piece_bytes_ + tail_.size(); }
  void Read(std::span<char> out) override;

 private:
  using Piece = std::variant<std::string, CachedRecord>;

  static std::size_t SizeOf(const Piece& piece);
  std::size_t ReadPiece(Piece& piece, std::span<char> out) const;

  std::vector<Piece> pieces_;  // before the tail
  std::size_t piece_bytes_ = 0;
  std::string tail_;
  bool is_reserved_ = false;
  std::size_t next_piece_ = 0;  // for Read
  std::size_t next_byte_ = 0;
};

}  // namespace quorate::server::mvcc
