#include "server/rpc/grpc_wire.h"

#include "foundation/base/text_codec.h"

namespace quorate::server::rpc {

std::optional<std::chrono::nanoseconds> ParseTimeout(std::string_view text) {
  using std::chrono::nanoseconds;
  if (text.size() < 2 || text.size() > 9) return std::nullopt;
  std::int64_t number = 0;
  for (const char digit : text.substr(0, text.size() - 1)) {
    if (digit < '0' || digit > '9') return std::nullopt;
    number = number * 10 + (digit - '0');
  }
  std::int64_t unit = 0;
  switch (text.back()) {
    case 'H':
      unit = 3'600'000'000'000;
      break;
    case 'M':
      unit = 60'000'000'000;
      break;
    case 'S':
      unit = 1'000'000'000;
      break;
    case 'm':
      unit = 1'000'000;
      break;
    case 'u':
      unit = 1'000;
      break;
    case 'n':
      unit = 1;
      break;
    default:
      return std::nullopt;
  }
  constexpr std::int64_t kMax = std::int64_t{10} * 365 * 24 * 3'600'000'000'000;
  return nanoseconds(number > kMax / unit ? kMax : number * unit);
}

std::string PercentEncode(std::string_view text) {
  return quorate::PercentEncode(text, R"( !"#$&'()*+,/:;<=>?@[\]^`{|})");
}

std::array<char, kPrefixBytes> MakePrefix(std::size_t message_bytes) {
  return {0, static_cast<char>(message_bytes >> 24U), static_cast<char>(message_bytes >> 16U),
          static_cast<char>(message_bytes >> 8U), static_cast<char>(message_bytes)};
}

}  // namespace quorate::server::rpc
