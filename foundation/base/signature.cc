#include "foundation/base/signature.h"

#include <openssl/bio.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/pem.h>

#include <algorithm>
#include <array>
#include <memory>

#include "foundation/base/check.h"

namespace quorate {
namespace {

template <typename T, void (*kFree)(T*)>
struct OpenSslFree {
  void operator()(T* object) const { kFree(object); }
};
using KeyOwner = std::unique_ptr<EVP_PKEY, OpenSslFree<EVP_PKEY, EVP_PKEY_free>>;
using DigestOwner = std::unique_ptr<EVP_MD_CTX, OpenSslFree<EVP_MD_CTX, EVP_MD_CTX_free>>;

const unsigned char* Raw(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

KeyOwner ReadPrivateKey(const std::string& pem) {
  BIO* const bio = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  CHECK(bio != nullptr);
  // A passphrase is never asked for: a key that needs one cannot be read.
  const auto refuse = [](char*, int, int, void*) { return -1; };
  KeyOwner key(PEM_read_bio_PrivateKey(bio, nullptr, refuse, nullptr));
  BIO_free(bio);
  return key;
}

}  // namespace

std::string HmacSha256(std::string_view key, std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned int size = 0;
  CHECK(HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), Raw(text), text.size(),
             out.data(), &size) != nullptr);
  return {reinterpret_cast<const char*>(out.data()), size};
}

Result<std::string> SignRs256(const std::string& private_key_pem, std::string_view text) {
  const KeyOwner key = ReadPrivateKey(private_key_pem);
  if (key == nullptr || EVP_PKEY_base_id(key.get()) != EVP_PKEY_RSA) {
    return Error{Code::kInvalidArgument, "the private key is not an RSA key in PEM form"};
  }
  const DigestOwner context(EVP_MD_CTX_new());
  std::size_t size = 0;
  if (EVP_DigestSignInit(context.get(), nullptr, EVP_sha256(), nullptr, key.get()) != 1 ||
      EVP_DigestSign(context.get(), nullptr, &size, Raw(text), text.size()) != 1) {
    return Error{Code::kInvalidArgument, "the private key cannot sign with RS256"};
  }
  std::string signature(size, '\0');
  auto* const out = reinterpret_cast<unsigned char*>(signature.data());
  if (EVP_DigestSign(context.get(), out, &size, Raw(text), text.size()) != 1) {
    return Error{Code::kInvalidArgument, "the private key cannot sign with RS256"};
  }
  signature.resize(size);
  return signature;
}

}  // namespace quorate
