// Base64: the two forms that authentication needs.
//
// etcd keeps password hashes in raft entries in the standard form: A-Z a-z 0-9 + / and = at the
// end. JSON Web Tokens have the form for URLs: - and _ instead of + and /, and no = at the end.
//
// Thread: any.
// Source: RFC 4648 sections 4 and 5.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::server::auth {

enum class Base64 : std::uint8_t { kStandard, kUrl };

std::string EncodeBase64(std::string_view bytes, Base64 form);
// nullopt: the text does not have that form. As in Go, unused bits of the last letter may be set.
std::optional<std::string> DecodeBase64(std::string_view text, Base64 form);

}  // namespace quorate::server::auth
