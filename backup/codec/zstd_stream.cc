#include "backup/codec/zstd_stream.h"

#include <zstd.h>

#include <algorithm>
#include <string>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::backup::codec {
namespace {

// Larger windows are refused, so that a damaged header cannot use up the memory.
constexpr int kWindowLogMax = 23;  // 8 MiB; our own files need 2, those of zstd -19 need 8

// The input that a worker takes at a time. zstd's default is four windows, or up to 32 MiB.
constexpr int kJobBytes = 4 << 20;
// More would wait for the member, which hashes the snapshot on one thread.
constexpr std::uint64_t kWorkersMax = 4;

// A worker's tables, and its share of the buffers for input and output.
std::uint64_t WorkerBytes(int level) {
  constexpr std::uint64_t kMebibyte = 1U << 20U;
  if (level <= 6) return 24 * kMebibyte;
  return (level <= 12 ? 72 : 128) * kMebibyte;
}

}  // namespace

int CompressionWorkersFor(int level, std::size_t cpus, std::uint64_t memory_bytes) {
  const auto workers =
      std::min<std::uint64_t>({cpus, memory_bytes / WorkerBytes(level), kWorkersMax});
  return workers < 2 ? 0 : static_cast<int>(workers);
}

struct Compressor::State {
  Sink sink;
  ZSTD_CCtx* context = nullptr;
  std::string out;

  // Compresses all bytes; with ZSTD_e_end also ends the frame.
  Status Feed(std::string_view bytes, ZSTD_EndDirective mode) {
    ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
    while (true) {
      ZSTD_outBuffer buffer{out.data(), out.size(), 0};
      const std::size_t left = ZSTD_compressStream2(context, &buffer, &in, mode);
      CHECK(ZSTD_isError(left) == 0U);
      if (buffer.pos > 0) TRY(sink({out.data(), buffer.pos}));
      if (mode == ZSTD_e_end ? left == 0 : in.pos == in.size) return {};
    }
  }
};

Compressor::Compressor(Sink sink, int level, int workers) : state_(std::make_unique<State>()) {
  state_->sink = std::move(sink);
  state_->context = ZSTD_createCCtx();
  CHECK(state_->context != nullptr);
  CHECK(level >= 1 && level <= kCompressionLevelMax);
  ZSTD_CCtx_setParameter(state_->context, ZSTD_c_compressionLevel, level);
  ZSTD_CCtx_setParameter(state_->context, ZSTD_c_checksumFlag, 1);
  if (workers > 0) {
    // A library that was built without threads refuses both, and compresses on the calling thread.
    ZSTD_CCtx_setParameter(state_->context, ZSTD_c_nbWorkers, workers);
    ZSTD_CCtx_setParameter(state_->context, ZSTD_c_jobSize, kJobBytes);
  }
  state_->out.resize(ZSTD_CStreamOutSize());
}

Compressor::~Compressor() {
  ZSTD_freeCCtx(state_->context);
}

Status Compressor::Write(std::string_view bytes) {
  return state_->Feed(bytes, ZSTD_e_continue);
}

Status Compressor::Finish() {
  return state_->Feed({}, ZSTD_e_end);
}

struct Decompressor::State {
  Sink sink;
  ZSTD_DCtx* context = nullptr;
  std::string out;
  bool at_end = false;  // a whole frame has been read
};

Decompressor::Decompressor(Sink sink) : state_(std::make_unique<State>()) {
  state_->sink = std::move(sink);
  state_->context = ZSTD_createDCtx();
  CHECK(state_->context != nullptr);
  ZSTD_DCtx_setParameter(state_->context, ZSTD_d_windowLogMax, kWindowLogMax);
  state_->out.resize(ZSTD_DStreamOutSize());
}

Decompressor::~Decompressor() {
  ZSTD_freeDCtx(state_->context);
}

Status Decompressor::Write(std::string_view bytes) {
  ZSTD_inBuffer in{bytes.data(), bytes.size(), 0};
  bool full = false;
  while (in.pos < in.size || full) {
    if (state_->at_end) return Error{Code::kDataLoss, "bytes after the end of the zstd stream"};
    ZSTD_outBuffer buffer{state_->out.data(), state_->out.size(), 0};
    const std::size_t left = ZSTD_decompressStream(state_->context, &buffer, &in);
    if (ZSTD_isError(left) != 0U) {
      return Error{Code::kDataLoss, std::string("zstd stream: ") + ZSTD_getErrorName(left)};
    }
    if (buffer.pos > 0) TRY(state_->sink({state_->out.data(), buffer.pos}));
    state_->at_end = left == 0;
    full = !state_->at_end && buffer.pos == buffer.size;
  }
  return {};
}

Status Decompressor::Finish() {
  if (state_->at_end) return {};
  return Error{Code::kDataLoss, "the zstd stream ends too early"};
}

}  // namespace quorate::backup::codec
