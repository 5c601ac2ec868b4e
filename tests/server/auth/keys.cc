#include "tests/server/auth/keys.h"

#include <openssl/bio.h>
#include <openssl/ec.h>
#include <openssl/evp.h>
#include <openssl/pem.h>
#include <openssl/rsa.h>

#include "foundation/base/check.h"

namespace quorate::server::auth {
namespace {

std::string Take(BIO* bio) {
  char* data = nullptr;
  const long size = BIO_get_mem_data(bio, &data);
  std::string text(data, static_cast<std::size_t>(size));
  BIO_free_all(bio);
  return text;
}

EVP_PKEY* Generate(const std::string& kind) {
  if (kind == "RSA") return EVP_RSA_gen(2048);
  if (kind == "ED25519") return EVP_PKEY_Q_keygen(nullptr, nullptr, "ED25519");
  return EVP_EC_gen(kind.c_str());
}

}  // namespace

TestKeys MakeKeys(const std::string& kind) {
  EVP_PKEY* key = Generate(kind);
  CHECK(key != nullptr);
  BIO* private_text = BIO_new(BIO_s_mem());
  BIO* public_text = BIO_new(BIO_s_mem());
  CHECK(PEM_write_bio_PKCS8PrivateKey(private_text, key, nullptr, nullptr, 0, nullptr, nullptr) ==
        1);
  CHECK(PEM_write_bio_PUBKEY(public_text, key) == 1);
  EVP_PKEY_free(key);
  return {Take(private_text), Take(public_text)};
}

}  // namespace quorate::server::auth
