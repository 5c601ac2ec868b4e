// A backup as it lies in a store: its manifest, and a compressed or a sealed stream.
#include "backup/codec/seal.h"
#include "backup/codec/zstd_stream.h"
#include "backup/snapshot/manifest.h"
#include "foundation/base/check.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::backup::snapshot {
namespace {

codec::SealKey Key() {
  return {"k", std::string(codec::kSealKeyBytes, 'k')};
}

void ReadManifest(std::string_view text) {
  const auto manifest = ParseManifest(text);
  CHECK(manifest.ok() || !OpenManifest(text, Key()).ok());
  if (!manifest.ok()) return;
  if (manifest->encrypted()) (void)OpenManifest(text, Key());
  const auto again = ParseManifest(ToJson(*manifest));
  CHECK(again.ok() && *again == *manifest);
}

void Decompress(std::string_view bytes, std::size_t piece) {
  std::uint64_t out = 0;
  codec::Decompressor decompressor([&out](std::string_view part) -> Status {
    out += part.size();
    if (out > (8U << 20U)) return Error{Code::kResourceExhausted, "enough"};
    return {};
  });
  while (!bytes.empty()) {
    if (!decompressor.Write(bytes.substr(0, piece)).ok()) return;
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
  (void)decompressor.Finish();
}

void OpenSealed(std::string_view bytes, std::size_t piece) {
  codec::Opener opener(Key(), "c", [](std::string_view) -> Status { return {}; });
  while (!bytes.empty()) {
    if (!opener.Write(bytes.substr(0, piece)).ok()) return;
    bytes.remove_prefix(std::min(piece, bytes.size()));
  }
  (void)opener.Finish();
}

FUZZ_TARGET(backup_manifest) {
  fuzz::Feed feed(input);
  const std::uint64_t choice = feed.Below(4);
  const std::size_t piece = 1 + feed.Byte();
  if (choice == 0) {
    const std::string_view stream = feed.Rest();
    OpenSealed(stream, piece);
    return Decompress(stream, piece);
  }
  if (choice == 3) return ReadManifest(feed.Nested());
  ReadManifest(feed.Rest());
}

}  // namespace
}  // namespace quorate::backup::snapshot
