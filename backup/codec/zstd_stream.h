// Compressor, Decompressor: zstd in one pass, with a memory limit given by its window.
//
// The output goes to a sink piece by piece. The stream contains zstd's own checksum, in addition to
// those in the manifest.
//
// Thread: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate::backup::codec {

using Sink = std::function<Status(std::string_view bytes)>;

inline constexpr int kCompressionLevel = 3;
inline constexpr int kCompressionLevelMax = 19;

// How many of zstd's worker threads fit into these CPUs and this memory; 0: fewer than two.
int CompressionWorkersFor(int level, std::size_t cpus, std::uint64_t memory_bytes);

class Compressor {
 public:
  // level: 1 (fastest) to kCompressionLevelMax (smallest; takes 100 MB of memory).
  // workers 0: compresses on the calling thread. The sink is always called on that thread, and the
  // output is always one frame.
  explicit Compressor(Sink sink, int level = kCompressionLevel, int workers = 0);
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
