// Signature: keyed hashes, RSA signatures and base64, as the protocols of object stores use them.
//
// Thread: any; pure functions.
// Source: RFC 2104 (HMAC), RFC 7518 (RS256), RFC 4648 (base64).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"

namespace quorate {

// HMAC with SHA-256: 32 raw bytes.
std::string HmacSha256(std::string_view key, std::string_view text);

// Signs the text as RS256 does: RSASSA-PKCS1-v1_5 with SHA-256. Returns raw bytes. Errors:
// kInvalidArgument when the PEM text is no RSA key; the error's text never contains the key.
Result<std::string> SignRs256(const std::string& private_key_pem, std::string_view text);

}  // namespace quorate
