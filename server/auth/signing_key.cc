#include "server/auth/signing_key.h"

#include <openssl/bn.h>
#include <openssl/crypto.h>
#include <openssl/ec.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <openssl/rsa.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/tls/pem_file.h"

namespace quorate::server::auth {

enum class KeyFamily : std::uint8_t { kHmac, kRsa, kRsaPss, kEcdsa, kEd25519 };

struct Method {
  std::string_view name;
  KeyFamily family;
  const EVP_MD* (*digest)();    // null: part of the method
  std::string_view curve = {};  // of kEcdsa, as OpenSSL names it
  int number_bytes = 0;         // of kEcdsa: the size of each of the signature's two numbers
};

namespace {

using Digesting = std::unique_ptr<EVP_MD_CTX, tls::FreeWith<EVP_MD_CTX_free>>;
using Number = std::unique_ptr<BIGNUM, tls::FreeWith<BN_free>>;
using EcdsaSignature = std::unique_ptr<ECDSA_SIG, tls::FreeWith<ECDSA_SIG_free>>;

// Errors that stay in the thread's queue would look like errors of the next TLS connection there.
struct ErrorsCleared {
  ErrorsCleared() = default;
  ~ErrorsCleared() { ERR_clear_error(); }
  ErrorsCleared(const ErrorsCleared&) = delete;
  ErrorsCleared& operator=(const ErrorsCleared&) = delete;
};

constexpr std::array kMethods = {
    Method{"HS256", KeyFamily::kHmac, EVP_sha256},
    Method{"HS384", KeyFamily::kHmac, EVP_sha384},
    Method{"HS512", KeyFamily::kHmac, EVP_sha512},
    Method{"RS256", KeyFamily::kRsa, EVP_sha256},
    Method{"RS384", KeyFamily::kRsa, EVP_sha384},
    Method{"RS512", KeyFamily::kRsa, EVP_sha512},
    Method{"PS256", KeyFamily::kRsaPss, EVP_sha256},
    Method{"PS384", KeyFamily::kRsaPss, EVP_sha384},
    Method{"PS512", KeyFamily::kRsaPss, EVP_sha512},
    Method{"ES256", KeyFamily::kEcdsa, EVP_sha256, "prime256v1", 32},
    Method{"ES384", KeyFamily::kEcdsa, EVP_sha384, "secp384r1", 48},
    Method{"ES512", KeyFamily::kEcdsa, EVP_sha512, "secp521r1", 66},
    Method{"EdDSA", KeyFamily::kEd25519, nullptr},
};

const unsigned char* Octets(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

unsigned char* Octets(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

Error Unusable(std::string_view what) {
  return Error{Code::kInvalidArgument, std::string(what)};
}

bool IsGiven(const tls::PemFile& file) {
  return !file.name.empty() || !file.bytes.empty();
}

bool Fits(const EVP_PKEY* key, const Method& method) {
  const int kind = EVP_PKEY_get_base_id(key);
  if (method.family == KeyFamily::kEd25519) return kind == EVP_PKEY_ED25519;
  if (method.family != KeyFamily::kEcdsa) return kind == EVP_PKEY_RSA;
  std::array<char, 64> curve{};
  return kind == EVP_PKEY_EC &&
         EVP_PKEY_get_group_name(key, curve.data(), curve.size(), nullptr) == 1 &&
         method.curve == curve.data();
}

Result<tls::KeyHandle> Fitting(Result<tls::KeyHandle> key, const tls::PemFile& file,
                               const Method& method) {
  if (!key.ok() || Fits(key->get(), method)) return key;
  return tls::BadFile(file.name, "its key does not match sign-method=" + std::string(method.name) +
                                     "; set the method that the key was generated for");
}

bool SetPadding(EVP_PKEY_CTX* context, const Method& method, int salt_bytes) {
  return method.family != KeyFamily::kRsaPss ||
         (EVP_PKEY_CTX_set_rsa_padding(context, RSA_PKCS1_PSS_PADDING) == 1 &&
          EVP_PKEY_CTX_set_rsa_pss_saltlen(context, salt_bytes) == 1);
}

// OpenSSL has ECDSA signatures in ASN.1. A token has the two numbers alone, one after the other.
std::string ToNumbers(std::string_view asn1, int number_bytes) {
  const unsigned char* next = Octets(asn1);
  const EcdsaSignature pair(d2i_ECDSA_SIG(nullptr, &next, static_cast<long>(asn1.size())));
  CHECK(pair != nullptr);
  std::string numbers(2 * static_cast<std::size_t>(number_bytes), '\0');
  unsigned char* out = Octets(numbers);
  CHECK(BN_bn2binpad(ECDSA_SIG_get0_r(pair.get()), out, number_bytes) == number_bytes);
  CHECK(BN_bn2binpad(ECDSA_SIG_get0_s(pair.get()), out + number_bytes, number_bytes) ==
        number_bytes);
  return numbers;
}

// Returns "" when the size is wrong.
std::string ToAsn1(std::string_view numbers, int number_bytes) {
  if (numbers.size() != 2 * static_cast<std::size_t>(number_bytes)) return "";
  Number r(BN_bin2bn(Octets(numbers), number_bytes, nullptr));
  Number s(BN_bin2bn(Octets(numbers) + number_bytes, number_bytes, nullptr));
  const EcdsaSignature pair(ECDSA_SIG_new());
  CHECK(pair != nullptr && ECDSA_SIG_set0(pair.get(), r.release(), s.release()) == 1);
  std::string asn1(static_cast<std::size_t>(i2d_ECDSA_SIG(pair.get(), nullptr)), '\0');
  unsigned char* out = Octets(asn1);
  i2d_ECDSA_SIG(pair.get(), &out);
  return asn1;
}

}  // namespace

struct SigningKey::State {
  std::string Hmac(std::string_view text) const {
    std::string code(EVP_MAX_MD_SIZE, '\0');
    unsigned int size = 0;
    CHECK(HMAC(method.digest(), secret.data(), static_cast<int>(secret.size()), Octets(text),
               text.size(), Octets(code), &size) != nullptr);
    code.resize(size);
    return code;
  }
  const EVP_MD* digest() const { return method.digest == nullptr ? nullptr : method.digest(); }

  Method method;
  std::string secret;  // of kHmac
  tls::KeyHandle key;  // of the other families
  bool can_sign = true;
};

SigningKey::SigningKey(std::unique_ptr<const State> state) : state_(std::move(state)) {}
SigningKey::~SigningKey() = default;
SigningKey::SigningKey(SigningKey&&) noexcept = default;
SigningKey& SigningKey::operator=(SigningKey&&) noexcept = default;

Result<SigningKey> SigningKey::Load(std::string_view method, const tls::PemFile& private_key,
                                    const tls::PemFile& public_key) {
  const ErrorsCleared cleared;
  const auto* const known = std::find_if(kMethods.begin(), kMethods.end(),
                                         [&](const Method& each) { return each.name == method; });
  if (known == kMethods.end()) {
    return Unusable("auth: invalid auth signature method; set one, such as sign-method=RS256");
  }
  auto state = std::make_unique<State>();
  state->method = *known;
  if (known->family == KeyFamily::kHmac) {
    if (private_key.bytes.empty()) return Unusable("auth: missing key data");
    state->secret = private_key.bytes;
    return SigningKey(std::move(state));
  }
  state->can_sign = IsGiven(private_key);
  if (!state->can_sign && !IsGiven(public_key)) return Unusable("auth: missing key data");
  tls::KeyHandle public_half;
  if (IsGiven(public_key)) {
    public_half = TRY(Fitting(tls::ParsePublicKey(public_key), public_key, *known));
  }
  if (!state->can_sign) {
    state->key = std::move(public_half);
    return SigningKey(std::move(state));
  }
  state->key = TRY(Fitting(tls::ParsePrivateKey(private_key), private_key, *known));
  if (public_half != nullptr && EVP_PKEY_eq(state->key.get(), public_half.get()) != 1) {
    return Unusable("auth: public and private keys don't match");
  }
  return SigningKey(std::move(state));
}

std::string_view SigningKey::method() const {
  return state_->method.name;
}

Result<std::string> SigningKey::Sign(std::string_view text) const {
  if (!state_->can_sign) return errors::VerifyOnlyKey();
  const Method& method = state_->method;
  if (method.family == KeyFamily::kHmac) return state_->Hmac(text);
  const ErrorsCleared cleared;
  const Digesting digesting(EVP_MD_CTX_new());
  EVP_PKEY_CTX* context = nullptr;
  std::size_t size = 0;
  if (EVP_DigestSignInit(digesting.get(), &context, state_->digest(), nullptr, state_->key.get()) !=
          1 ||
      !SetPadding(context, method, RSA_PSS_SALTLEN_DIGEST) ||
      EVP_DigestSign(digesting.get(), nullptr, &size, Octets(text), text.size()) != 1) {
    return Error{Code::kInternal, "sign a token: the key does not work"};
  }
  std::string signature(size, '\0');
  if (EVP_DigestSign(digesting.get(), Octets(signature), &size, Octets(text), text.size()) != 1) {
    return Error{Code::kInternal, "sign a token: the key does not work"};
  }
  signature.resize(size);
  return method.family == KeyFamily::kEcdsa ? ToNumbers(signature, method.number_bytes) : signature;
}

bool SigningKey::Verify(std::string_view text, std::string_view signature) const {
  const Method& method = state_->method;
  if (method.family == KeyFamily::kHmac) {
    const std::string expected = state_->Hmac(text);
    return signature.size() == expected.size() &&
           CRYPTO_memcmp(expected.data(), signature.data(), signature.size()) == 0;
  }
  const ErrorsCleared cleared;
  std::string asn1;
  if (method.family == KeyFamily::kEcdsa) {
    asn1 = ToAsn1(signature, method.number_bytes);
    if (asn1.empty()) return false;
    signature = asn1;
  }
  const Digesting digesting(EVP_MD_CTX_new());
  EVP_PKEY_CTX* context = nullptr;
  return EVP_DigestVerifyInit(digesting.get(), &context, state_->digest(), nullptr,
                              state_->key.get()) == 1 &&
         SetPadding(context, method, RSA_PSS_SALTLEN_AUTO) &&
         EVP_DigestVerify(digesting.get(), Octets(signature), signature.size(), Octets(text),
                          text.size()) == 1;
}

}  // namespace quorate::server::auth
