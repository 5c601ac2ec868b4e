#include "server/auth/jwt.h"

#include <array>
#include <cmath>
#include <cstdint>
#include <nlohmann/json.hpp>

#include "foundation/base/base64.h"
#include "foundation/base/json_text.h"

namespace quorate::server::auth {
namespace {

using Json = nlohmann::json;

constexpr double kRevisionEnd = 18446744073709551616.0;  // 2^64

// Header, claims and signature. nullopt unless the text has exactly two dots, which is known before
// anything is decoded.
std::optional<std::array<std::string_view, 3>> Split(std::string_view token) {
  const std::size_t first = token.find('.');
  if (first == std::string_view::npos) return std::nullopt;
  const std::size_t second = token.find('.', first + 1);
  if (second == std::string_view::npos) return std::nullopt;
  if (token.find('.', second + 1) != std::string_view::npos) return std::nullopt;
  return std::array{token.substr(0, first), token.substr(first + 1, second - first - 1),
                    token.substr(second + 1)};
}

// An object, or null when the part is anything else. The header is read before the signature, so
// anybody may have written it. Never copy it: copying recurses for each level of nesting.
Json Decode(std::string_view part) {
  const auto text = DecodeBase64(part, Base64::kUrl);
  if (!text) return nullptr;
  Json object = ParseJson(*text);
  if (!object.is_object()) return nullptr;
  return object;
}

// Returns false when the claim is there and is not a number. 0 means the same as no claim.
bool ReadDate(const Json& claims, const char* name, std::optional<double>* seconds) {
  const auto claim = claims.find(name);
  if (claim == claims.end()) return true;
  if (!claim->is_number()) return false;
  const double value = claim->get<double>();
  if (value != 0) *seconds = std::floor(value);
  return true;
}

bool IsValidAt(const Json& claims, WallTime now) {
  const double seconds = std::chrono::duration<double>(now.time_since_epoch()).count();
  std::optional<double> expires;
  std::optional<double> begins;
  if (!ReadDate(claims, "exp", &expires) || !ReadDate(claims, "nbf", &begins)) return false;
  return (!expires || seconds < *expires) && (!begins || seconds >= *begins);
}

std::string Encode(const Json& object) {
  return EncodeBase64(DumpJson(object), Base64::kUrl);
}

}  // namespace

Result<std::string> MakeJwt(const SigningKey& key, const Caller& caller, WallTime expiry) {
  const auto seconds =
      std::chrono::duration_cast<std::chrono::seconds>(expiry.time_since_epoch()).count();
  // JSON replaces bytes that are not UTF-8, and the token would then name another user.
  const Json name = caller.user;
  if (ParseJson(DumpJson(name)) != name) {
    return Error{Code::kInvalidArgument, "a user whose name is not UTF-8 cannot have a token"};
  }
  const std::string token =
      Encode({{"alg", key.method()}, {"typ", "JWT"}}) + '.' +
      Encode({{"exp", seconds}, {"revision", caller.revision}, {"username", name}});
  const std::string signature = TRY(key.Sign(token));
  return token + '.' + EncodeBase64(signature, Base64::kUrl);
}

std::optional<Caller> ReadJwt(const SigningKey& key, std::string_view token, WallTime now) {
  const auto parts = Split(token);
  if (!parts) return std::nullopt;
  const auto& [header_part, claims_part, signature_part] = *parts;
  const Json header = Decode(header_part);
  const auto method = header.find("alg");
  if (method == header.end() || !method->is_string()) return std::nullopt;
  if (method->get_ref<const std::string&>() != key.method()) return std::nullopt;
  const auto signature = DecodeBase64(signature_part, Base64::kUrl);
  const std::size_t signed_size = header_part.size() + 1 + claims_part.size();
  if (!signature || !key.Verify(token.substr(0, signed_size), *signature)) return std::nullopt;

  const Json claims = Decode(claims_part);
  if (!claims.is_object() || !IsValidAt(claims, now)) return std::nullopt;
  const auto user = claims.find("username");
  const auto revision = claims.find("revision");
  if (user == claims.end() || !user->is_string()) return std::nullopt;
  if (revision == claims.end() || !revision->is_number()) return std::nullopt;
  const double number = revision->get<double>();
  if (!(number >= 0 && number < kRevisionEnd)) return std::nullopt;
  return Caller{user->get<std::string>(), static_cast<std::uint64_t>(number)};
}

}  // namespace quorate::server::auth
