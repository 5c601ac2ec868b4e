// TestKeys: new keys as PEM texts, for the tests of tokens.
#pragma once

#include <string>

namespace quorate::server::auth {

struct TestKeys {
  std::string private_key;
  std::string public_key;
};

// `kind` is RSA, ED25519, or a curve such as P-256.
TestKeys MakeKeys(const std::string& kind);

}  // namespace quorate::server::auth
