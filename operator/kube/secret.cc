#include "operator/kube/secret.h"

namespace quorate::op::kube {

std::optional<std::string> DecodeBase64(std::string_view text) {
  std::string out;
  unsigned bits = 0;
  unsigned buffer = 0;
  for (const char c : text) {
    unsigned value = 0;
    if (c >= 'A' && c <= 'Z') {
      value = static_cast<unsigned>(c - 'A');
    } else if (c >= 'a' && c <= 'z') {
      value = static_cast<unsigned>(c - 'a') + 26U;
    } else if (c >= '0' && c <= '9') {
      value = static_cast<unsigned>(c - '0') + 52U;
    } else if (c == '+' || c == '-') {
      value = 62U;
    } else if (c == '/' || c == '_') {
      value = 63U;
    } else if (c == '=' || c == '\n' || c == '\r' || c == ' ') {
      continue;
    } else {
      return std::nullopt;
    }
    buffer = (buffer << 6U) | value;
    bits += 6;
    if (bits >= 8) {
      bits -= 8;
      out += static_cast<char>((buffer >> bits) & 0xFFU);
    }
  }
  return out;
}

std::string SecretValue(const Json& secret, const std::string& key) {
  const auto data = TextMap(secret, "/data");
  const auto found = data.find(key);
  return found == data.end() ? std::string() : DecodeBase64(found->second).value_or("");
}

}  // namespace quorate::op::kube
