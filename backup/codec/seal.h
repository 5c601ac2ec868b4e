// Sealer, Opener: streaming AES-256-GCM encryption and decryption, in frames of 64 KiB.
//
//   Sealer sealer(key, "segment 41", sink);  // the sink gets the sealed bytes
//   TRY(sealer.Write(bytes));
//   TRY(sealer.Finish());
//
// An Opener with the same key and context returns the plaintext. The context identifies the object;
// it is authenticated but not stored. So an object that is substituted for another one is refused.
// FORMAT.md describes the format ("Sealed objects").
//
// Each stream has its own derived key, so equal plaintexts give different ciphertexts. Every frame
// has a number, and the last one is marked, so an Opener detects modified, reordered, repeated and
// truncated data. It passes a frame on only after authenticating it, but only Finish() confirms
// that the stream is complete.
//
// After any error, including one from the sink, nothing more may be written.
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
  std::string name{};   // the key's file name, as recorded in manifests
  std::string bytes{};  // kSealKeyBytes of them; secret

  // 16 hex digits that identify the key without revealing it.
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

// One-shot variants for small data.
std::string Seal(const SealKey& key, std::string_view context, std::string_view text);
Result<std::string> Open(const SealKey& key, std::string_view context, std::string_view sealed);

// The size of the ciphertext for a plaintext of this size.
std::uint64_t SealedSize(std::uint64_t bytes);

}  // namespace quorate::backup::codec
