// Passwords: bcrypt hashes as etcd stores them, "$2a$10$" and 53 characters.
//
// Hashing and checking are slow on purpose, and each further step of the cost doubles the time.
// Call these functions on a background thread; they do not use the AuthStore.
//
//   Status status = HashPasswordOf(request, cost, random);  // before UserAdd is proposed
//   bool right = PasswordMatches(request.password(), login.hash);
//
// libcrypt does the work. It truncates a password at its first zero byte, so such passwords are
// refused.
//
// Thread: any.
// Source: golang.org/x/crypto/bcrypt (behaviour).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/io/random.h"

namespace etcdserverpb {
class AuthUserAddRequest;
class AuthUserChangePasswordRequest;
}  // namespace etcdserverpb

namespace quorate::server::auth {

inline constexpr int kBcryptCostMin = 4;
inline constexpr int kBcryptCostMax = 31;
inline constexpr int kBcryptCostDefault = 10;

// The cost that the flag --bcrypt-cost sets: the default one if the number is not a legal cost.
int BcryptCost(std::uint64_t flag);

using Salt = std::array<std::byte, 16>;

// Errors: the password is longer than 72 bytes (etcd's text) or has a zero byte. REQUIRES: the cost
// is legal.
Result<std::string> HashPassword(std::string_view password, int cost, const Salt& salt);

// Takes as long for a wrong password as for the right one. False also when `hash` is not a bcrypt
// hash.
bool PasswordMatches(std::string_view password, std::string_view hash);

// Replaces the password in a client's request by its hash, so that the raft log never holds a
// password. As in etcd, a hash that the client sent is used only in a change without a password.
// REQUIRES: the cost is legal.
Status HashPasswordOf(etcdserverpb::AuthUserAddRequest& request, int cost, io::Random& random);
Status HashPasswordOf(etcdserverpb::AuthUserChangePasswordRequest& request, int cost,
                      io::Random& random);

}  // namespace quorate::server::auth
