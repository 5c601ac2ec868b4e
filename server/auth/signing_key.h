// SigningKey: signs and verifies with one JWT signing method.
//
//   SigningKey key = TRY(SigningKey::Load("ES256", {"key.pem", bytes}, {}));
//   key.Verify(text, TRY(key.Sign(text)));  // true
//
// The methods are etcd's: HS, RS, PS and ES, each with 256, 384 or 512 bits, and EdDSA. A key works
// with its own method only, so a token cannot choose how it is checked. This is the only file of
// the library that uses OpenSSL.
//
// Thread: any.
// Source: RFC 7518, RFC 8037; etcd server/auth/options.go (which keys belong together).
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "foundation/base/result.h"
#include "foundation/tls/certificate.h"

namespace quorate::server::auth {

class SigningKey {
 public:
  // The keys may be saved in any way that foundation/tls/pem_file.h lists. One of them may be {}: a
  // public key alone can only check signatures. The HS methods take any bytes as `private_key` and
  // ignore `public_key`. Errors name the file and never quote a key.
  static Result<SigningKey> Load(std::string_view method, const tls::PemFile& private_key,
                                 const tls::PemFile& public_key);
  ~SigningKey();
  SigningKey(SigningKey&&) noexcept;
  SigningKey& operator=(SigningKey&&) noexcept;

  std::string_view method() const;  // such as "RS256"

  // Returns the bytes of the signature. Errors: there is only a public key (etcd's text).
  Result<std::string> Sign(std::string_view text) const;
  bool Verify(std::string_view text, std::string_view signature) const;

 private:
  struct State;
  explicit SigningKey(std::unique_ptr<const State> state);

  std::unique_ptr<const State> state_;
};

}  // namespace quorate::server::auth
