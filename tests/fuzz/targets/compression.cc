// Compressed bytes: a client's gzip message, and a snapshot file in a bucket that is gzip, zstd or
// neither. Bytes in any pieces give the same result, and both readers of gzip agree.
#include <optional>

#include "backup/codec/inflater.h"
#include "foundation/base/check.h"
#include "server/rpc/gzip.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::backup::codec {
namespace {

constexpr std::size_t kUnpackedBytesMax = 1 << 18;

std::optional<std::string> Inflate(std::string_view bytes, std::size_t piece_bytes) {
  std::string unpacked;
  Inflater inflater([&unpacked](std::string_view part) -> Status {
    unpacked += part;
    if (unpacked.size() > kUnpackedBytesMax) return Error{Code::kResourceExhausted, "enough"};
    return {};
  });
  const auto write = [&](std::string_view piece) { return inflater.Write(piece); };
  if (!fuzz::WriteInPieces(bytes, piece_bytes, write).ok() || !inflater.Finish().ok()) return {};
  return unpacked;
}

FUZZ_TARGET(compression) {
  fuzz::Feed feed(input);
  const std::size_t piece_bytes = 1 + std::size_t{feed.Byte()};
  const std::string_view bytes = feed.Rest();
  const auto whole = Inflate(bytes, bytes.size() + 1);
  const auto in_pieces = Inflate(bytes, piece_bytes);
  // zstd checks a frame's window only if it has to buffer, so its verdicts may differ.
  if (whole && in_pieces) CHECK(*whole == *in_pieces);
  const auto message = server::rpc::Gunzip(bytes, kUnpackedBytesMax);
  if (message.ok()) CHECK(whole == *message && in_pieces == *message);
  if (bytes.starts_with("\x1f\x8b\x08")) CHECK(message.ok() == whole.has_value());
}

}  // namespace
}  // namespace quorate::backup::codec
