#include "backup/codec/inflater.h"

#include <zlib.h>

#include <optional>
#include <string>
#include <utility>

#include "foundation/base/check.h"

namespace quorate::backup::codec {
namespace {

constexpr std::string_view kZstdMagic = "\x28\xb5\x2f\xfd";
constexpr std::string_view kGzipMagic = "\x1f\x8b\x08";
constexpr std::size_t kOutBytes = 128UL * 1024;
constexpr int kGzipWindow = 15 + 16;  // zlib's number for "gzip with any window"

}  // namespace

class Gunzipper {
 public:
  explicit Gunzipper(Sink sink) : sink_(std::move(sink)), out_(kOutBytes, '\0') {
    CHECK(inflateInit2(&stream_, kGzipWindow) == Z_OK);
  }
  ~Gunzipper() { inflateEnd(&stream_); }
  Gunzipper(const Gunzipper&) = delete;
  Gunzipper& operator=(const Gunzipper&) = delete;

  Status Write(std::string_view bytes) {
    stream_.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream_.avail_in = static_cast<uInt>(bytes.size());
    bool full = false;
    while (stream_.avail_in > 0 || full) {
      // A gzip file may consist of several concatenated members.
      if (at_end_) inflateReset(&stream_);
      stream_.next_out = reinterpret_cast<Bytef*>(out_.data());
      stream_.avail_out = static_cast<uInt>(out_.size());
      const int done = inflate(&stream_, Z_NO_FLUSH);
      if (done != Z_OK && done != Z_STREAM_END && done != Z_BUF_ERROR) {
        return Error{Code::kDataLoss, std::string("gzip stream: ") +
                                          (stream_.msg == nullptr ? "not valid" : stream_.msg)};
      }
      at_end_ = done == Z_STREAM_END;
      full = !at_end_ && stream_.avail_out == 0;
      if (stream_.avail_out < out_.size()) {
        TRY(sink_({out_.data(), out_.size() - stream_.avail_out}));
      }
    }
    return {};
  }
  Status Finish() const {
    if (at_end_) return {};
    return Error{Code::kDataLoss, "the gzip stream ends too early"};
  }

 private:
  Sink sink_;
  std::string out_;
  z_stream stream_{};
  bool at_end_ = false;  // of a gzip member
};

struct Inflater::State {
  Sink sink;
  std::string beginning;  // buffered until the format can be detected
  bool known = false;
  std::optional<Decompressor> zstd;
  std::optional<Gunzipper> gzip;

  Status Begin() {
    known = true;
    if (beginning.starts_with(kZstdMagic)) zstd.emplace(sink);
    if (beginning.starts_with(kGzipMagic)) gzip.emplace(sink);
    return Pass(std::exchange(beginning, ""));
  }
  Status Pass(std::string_view bytes) {
    if (zstd.has_value()) return zstd->Write(bytes);
    if (gzip.has_value()) return gzip->Write(bytes);
    return bytes.empty() ? Status() : sink(bytes);
  }
};

Inflater::Inflater(Sink sink) : state_(std::make_unique<State>()) {
  state_->sink = std::move(sink);
}

Inflater::~Inflater() = default;

Status Inflater::Write(std::string_view bytes) {
  if (state_->known) return state_->Pass(bytes);
  state_->beginning += bytes;
  return state_->beginning.size() < kZstdMagic.size() ? Status() : state_->Begin();
}

Status Inflater::Finish() {
  if (!state_->known) TRY(state_->Begin());
  if (state_->zstd.has_value()) return state_->zstd->Finish();
  if (state_->gzip.has_value()) return state_->gzip->Finish();
  return {};
}

}  // namespace quorate::backup::codec
