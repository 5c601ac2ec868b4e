#include "backup/codec/inflater.h"

#include <optional>
#include <string>
#include <utility>

#include "foundation/base/gunzipper.h"

namespace quorate::backup::codec {
namespace {

constexpr std::string_view kZstdMagic = "\x28\xb5\x2f\xfd";
constexpr std::string_view kGzipMagic = "\x1f\x8b\x08";

Error InvalidGzip(const char* why) {
  return {Code::kDataLoss, std::string("gzip stream: ") + why};
}

}  // namespace

struct Inflater::State {
  Sink sink;
  std::string beginning;  // buffered until the format can be detected
  bool known = false;
  std::optional<Decompressor> zstd;
  std::optional<Gunzipper> gzip;

  Status Begin() {
    known = true;
    if (beginning.starts_with(kZstdMagic)) zstd.emplace(sink);
    if (beginning.starts_with(kGzipMagic)) gzip.emplace(sink, InvalidGzip);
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
  if (state_->gzip.has_value() && !state_->gzip->is_complete())
    return Error{Code::kDataLoss, "the gzip stream ends too early"};
  return {};
}

}  // namespace quorate::backup::codec
