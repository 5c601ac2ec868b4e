#include "server/rpc/gzip.h"

#include "foundation/base/gunzipper.h"

namespace quorate::server::rpc {
namespace {

Error NotGzip(const char* why) {
  return {Code::kInternal,
          std::string("grpc: failed to decompress the received message: gzip: ") + why};
}

}  // namespace

Result<std::string> Gunzip(std::string_view packed, std::size_t bytes_max) {
  std::string unpacked;
  const auto append = [&](std::string_view bytes) -> Status {
    if (bytes.size() > bytes_max - unpacked.size()) {
      return Error{Code::kResourceExhausted,
                   "grpc: received message after decompression larger than max " +
                       std::to_string(bytes_max)};
    }
    unpacked += bytes;
    return {};
  };
  Gunzipper gunzipper(append, NotGzip);
  TRY(gunzipper.Write(packed));
  if (!gunzipper.is_complete()) return NotGzip("unexpected EOF");
  return unpacked;
}

}  // namespace quorate::server::rpc
