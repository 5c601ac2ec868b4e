// Jwt: JSON Web Tokens as etcd issues and accepts them.
//
// The claims are `username`, `revision` (the auth revision) and `exp` (seconds since 1970). A token
// that another program has signed may also have `nbf`, and may lack `exp`.
//
// Thread: any; pure.
// Source: RFC 7519; etcd server/auth/jwt.go and golang-jwt (which claims count).
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "server/auth/caller.h"
#include "server/auth/signing_key.h"

namespace quorate::server::auth {

using WallTime = std::chrono::system_clock::time_point;

// Errors: the key cannot sign; the user name is not UTF-8.
Result<std::string> MakeJwt(const SigningKey& key, const Caller& caller, WallTime expiry);

// nullopt: the token is malformed, signed by another method or key, expired or not yet valid, or
// lacks a claim.
std::optional<Caller> ReadJwt(const SigningKey& key, std::string_view token, WallTime now);

}  // namespace quorate::server::auth
