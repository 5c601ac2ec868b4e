#include "server/rpc/request_messages.h"

#include <algorithm>

#include "server/rpc/gzip.h"

namespace quorate::server::rpc {

bool RequestMessages::SetEncoding(std::string_view encoding) {
  gzip_ = encoding == "gzip";
  return gzip_ || encoding.empty() || encoding == "identity";
}

void RequestMessages::Add(std::string_view bytes) {
  if (held_.empty() && bytes.size() >= kPrefixBytes) {
    held_.reserve(std::min<std::size_t>(LengthAt(bytes) + kPrefixBytes, window_bytes_));
  }
  held_.append(bytes);
  unfreed_ += bytes.size();
}

// Nothing when no message is complete.
std::optional<Result<std::string>> RequestMessages::Next() {
  const std::string_view rest = std::string_view(held_).substr(taken_);
  if (rest.size() < kPrefixBytes) return std::nullopt;
  const std::size_t length = LengthAt(rest);
  const bool packed = rest.front() != 0;
  if (packed && !gzip_) {
    return Refuse({Code::kInternal, "grpc: compressed flag set with identity or empty encoding"});
  }
  if (length > bytes_max_) {
    return Refuse({Code::kResourceExhausted, "grpc: received message larger than max (" +
                                                 std::to_string(length) + " vs. " +
                                                 std::to_string(bytes_max_) + ")"});
  }
  if (rest.size() < kPrefixBytes + length) return std::nullopt;
  taken_ += kPrefixBytes + length;
  const std::string_view message = rest.substr(kPrefixBytes, length);
  if (!packed) return std::string(message);
  Result<std::string> unpacked = Gunzip(message, bytes_max_);
  if (!unpacked.ok()) return Refuse(std::move(unpacked).error());
  return unpacked;
}

Error RequestMessages::Refuse(Error error) {
  Clear();
  return error;
}

void RequestMessages::Clear() {
  held_.clear();
  held_.shrink_to_fit();
  taken_ = 0;
}

}  // namespace quorate::server::rpc
