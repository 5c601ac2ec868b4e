#include "operator/kube/secret.h"

#include "foundation/base/base64.h"

namespace quorate::op::kube {

std::optional<std::string> DecodeLenientBase64(std::string_view text) {
  std::string letters;
  for (const char c : text) {
    if (c == '=' || c == '\n' || c == '\r' || c == ' ') continue;
    letters += c == '+' ? '-' : c == '/' ? '_' : c;
  }
  return DecodeBase64(letters, Base64::kUrl);
}

std::string SecretValue(const Json& secret, const std::string& key) {
  const auto data = TextMap(secret, "/data");
  const auto found = data.find(key);
  return found == data.end() ? std::string() : DecodeLenientBase64(found->second).value_or("");
}

}  // namespace quorate::op::kube
