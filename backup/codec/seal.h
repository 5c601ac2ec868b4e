// Sealer, Opener: AES-256-GCM for a stream of any length, in one pass and 64 KiB at a time.
//
//   Sealer sealer(key, "segment 41", sink);  // the sink gets the sealed bytes
//   TRY(sealer.Write(bytes));
//   TRY(sealer.Finish());
//
// An Opener with the same key and the same context gives the bytes back. The context says what the
// bytes are; it is not stored. An object that is put in the place of another one is refused,
// because its context differs. FORMAT.md describes the bytes ("Sealed objects").
//
// Each stream has a key of its own, so the same bytes never look the same twice. Every frame has
// its number and a mark for the last one, so an Opener notices when bytes are changed, swapped,
// repeated or cut off. It passes on a frame only after the frame was found to be unchanged, but the
// end of a stream is known to be there only after Finish().
//
// After an Error, of the sink too, the stream is over: write nothing more.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "backup/codec/zstd_stream.h"
#include "foundation/base/result.h"

namespace quorate::backup::codec {

inline constexpr std::size_t kSealKeyBytes = 32;

struct SealKey {
  std::string name{};   // the name of its file, as manifests name it
  std::string bytes{};  // kSealKeyBytes of them; secret

  // 16 hex digits that tell keys apart and do not reveal them.
  std::string Id() const;
  bool operator==(const SealKey&) const = default;
};

class Sealer {
 public:
  // REQUIRES: key.bytes has kSealKeyBytes.
  Sealer(const SealKey& key, std::string_view context, Sink sink);
  ~Sealer();

  Status Write(std::string_view bytes);
  Status Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

class Opener {
 public:
  // REQUIRES: key.bytes has kSealKeyBytes.
  Opener(const SealKey& key, std::string_view context, Sink sink);
  ~Opener();

  // Errors: kFailedPrecondition when the stream was sealed with another key; kDataLoss when it is
  // not what a Sealer wrote.
  Status Write(std::string_view bytes);
  // Errors: as Write; kDataLoss also when the stream was cut off.
  Status Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// The same for texts that easily fit in memory.
std::string Seal(const SealKey& key, std::string_view context, std::string_view text);
Result<std::string> Open(const SealKey& key, std::string_view context, std::string_view sealed);

// How long a stream of this many bytes is after sealing.
std::uint64_t SealedSize(std::uint64_t bytes);

}  // namespace quorate::backup::codec
