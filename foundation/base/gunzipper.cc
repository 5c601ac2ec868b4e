#include "foundation/base/gunzipper.h"

#include <zlib.h>

#include <array>
#include <utility>

#include "foundation/base/check.h"

namespace quorate {

struct Gunzipper::Stream {
  z_stream zlib{};
  std::array<char, std::size_t{64} << 10U> out{};
};

Gunzipper::Gunzipper(Sink sink, MakeError invalid)
    : sink_(std::move(sink)), invalid_(invalid), stream_(std::make_unique<Stream>()) {
  constexpr int kGzipWithAnyWindow = 16 + MAX_WBITS;
  CHECK(inflateInit2(&stream_->zlib, kGzipWithAnyWindow) == Z_OK);
}

Gunzipper::~Gunzipper() {
  inflateEnd(&stream_->zlib);
}

Status Gunzipper::Write(std::string_view bytes) {
  auto& [zlib, out] = *stream_;
  zlib.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
  zlib.avail_in = static_cast<uInt>(bytes.size());
  bool has_more_output = false;
  while (zlib.avail_in > 0 || has_more_output) {
    if (is_complete_) inflateReset(&zlib);
    zlib.next_out = reinterpret_cast<Bytef*>(out.data());
    zlib.avail_out = static_cast<uInt>(out.size());
    const int done = inflate(&zlib, Z_NO_FLUSH);
    is_complete_ = done == Z_STREAM_END;
    if (done != Z_OK && done != Z_BUF_ERROR && !is_complete_)
      return invalid_(zlib.msg != nullptr ? zlib.msg : "invalid data");
    has_more_output = !is_complete_ && zlib.avail_out == 0;
    if (zlib.avail_out < out.size()) TRY(sink_({out.data(), out.size() - zlib.avail_out}));
  }
  return {};
}

}  // namespace quorate
