// Compressor, Decompressor: zstd in one pass, with a memory limit given by its window.
//
// The output goes to a sink piece by piece. The stream contains zstd's own checksum, in addition to
// those in the manifest.
//
// Thread: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::codec {

using Sink = std::function<Status(std::string_view bytes)>;

inline constexpr int kCompressionLevel = 3;
inline constexpr int kCompressionLevelMax = 19;

class Compressor {
 public:
  // level: 1 (fastest) to kCompressionLevelMax (smallest; takes 100 MB of memory).
  explicit Compressor(Sink sink, int level = kCompressionLevel);
  ~Compressor();

  Status Write(std::string_view bytes);
  Status Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

class Decompressor {
 public:
  explicit Decompressor(Sink sink);
  ~Decompressor();

  // Errors: kDataLoss when the bytes are not a valid stream.
  Status Write(std::string_view bytes);
  // Errors: kDataLoss when the stream is incomplete.
  Status Finish();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace quorate::backup::codec
