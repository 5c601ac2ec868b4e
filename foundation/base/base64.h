// Base64: the standard form and the form for URLs.
//
// The standard form has A-Z a-z 0-9 + / and is padded with =. The form for URLs, which JSON Web
// Tokens use, has - and _ instead of + and /, and no padding.
//
// Thread: any.
// Source: RFC 4648 sections 4 and 5.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate {

enum class Base64 : std::uint8_t { kStandard, kUrl };

std::string EncodeBase64(std::string_view bytes, Base64 form = Base64::kStandard);
// nullopt: the text does not have that form. As in Go, unused bits of the last letter may be set.
std::optional<std::string> DecodeBase64(std::string_view text, Base64 form = Base64::kStandard);

}  // namespace quorate
