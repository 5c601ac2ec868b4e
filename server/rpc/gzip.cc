#include "server/rpc/gzip.h"

#include <zlib.h>

#include <algorithm>

namespace quorate::server::rpc {
namespace {

constexpr std::size_t kStepBytes = std::size_t{64} << 10;
constexpr int kGzipOnly = 16 + MAX_WBITS;

class Inflater {
 public:
  Inflater() { ready_ = inflateInit2(&stream_, kGzipOnly) == Z_OK; }
  ~Inflater() {
    if (ready_) inflateEnd(&stream_);
  }
  Inflater(const Inflater&) = delete;
  Inflater& operator=(const Inflater&) = delete;

  bool ready() const { return ready_; }
  z_stream& stream() { return stream_; }

 private:
  z_stream stream_{};
  bool ready_ = false;
};

Error NotGzip(const char* why) {
  return {Code::kInternal,
          std::string("grpc: failed to decompress the received message: gzip: ") + why};
}

}  // namespace

Result<std::string> Gunzip(std::string_view packed, std::size_t bytes_max) {
  Inflater inflater;
  if (!inflater.ready()) return NotGzip("no memory");
  z_stream& stream = inflater.stream();
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  std::string unpacked;
  for (;;) {
    const std::size_t before = unpacked.size();
    // Allow one byte more than the limit: if it is used, the message is too long.
    const std::size_t room = std::min(kStepBytes, bytes_max + 1 - before);
    unpacked.resize(before + room);
    stream.next_out = reinterpret_cast<Bytef*>(unpacked.data() + before);
    stream.avail_out = static_cast<uInt>(room);
    const int done = inflate(&stream, Z_NO_FLUSH);
    unpacked.resize(before + room - stream.avail_out);
    if (unpacked.size() > bytes_max) {
      return Error{Code::kResourceExhausted,
                   "grpc: received message after decompression larger than max " +
                       std::to_string(bytes_max)};
    }
    if (done == Z_STREAM_END) {
      if (stream.avail_in == 0) return unpacked;
      // Gzip allows several members in a row.
      if (inflateReset(&stream) != Z_OK) return NotGzip("invalid header");
      continue;
    }
    if (done == Z_BUF_ERROR || (done == Z_OK && stream.avail_in == 0 && stream.avail_out > 0)) {
      return NotGzip("unexpected EOF");
    }
    if (done != Z_OK) return NotGzip(stream.msg != nullptr ? stream.msg : "invalid data");
  }
}

}  // namespace quorate::server::rpc
