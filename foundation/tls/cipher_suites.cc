#include <openssl/ssl.h>

#include <algorithm>
#include <array>
#include <string_view>

#include "foundation/tls/openssl_objects.h"
#include "foundation/tls/tls.h"
#include "foundation/tls/tls_context.h"

namespace quorate::tls {
namespace {

enum class Use {
  kDefault,  // when no suites are configured
  kOnDemand,
  kTls13,   // always on: neither Go nor this server can switch it off
  kUnused,  // accepted, but OpenSSL does not have it any more
};

struct Suite {
  std::string_view go;       // in Go's crypto/tls
  std::string_view openssl;  // "" for the last two uses
  Use use;
};

// All suites that Go knows, safe and unsafe ones. The order is the server's preference.
constexpr auto kSuites = std::to_array<Suite>({
    {"TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256", "ECDHE-ECDSA-AES128-GCM-SHA256", Use::kDefault},
    {"TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256", "ECDHE-RSA-AES128-GCM-SHA256", Use::kDefault},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384", "ECDHE-ECDSA-AES256-GCM-SHA384", Use::kDefault},
    {"TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384", "ECDHE-RSA-AES256-GCM-SHA384", Use::kDefault},
    {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-ECDSA-CHACHA20-POLY1305",
     Use::kDefault},
    {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256", "ECDHE-RSA-CHACHA20-POLY1305", Use::kDefault},
    {"TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305", "ECDHE-ECDSA-CHACHA20-POLY1305", Use::kOnDemand},
    {"TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305", "ECDHE-RSA-CHACHA20-POLY1305", Use::kOnDemand},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA", "ECDHE-ECDSA-AES128-SHA", Use::kDefault},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA", "ECDHE-RSA-AES128-SHA", Use::kDefault},
    {"TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA", "ECDHE-ECDSA-AES256-SHA", Use::kDefault},
    {"TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA", "ECDHE-RSA-AES256-SHA", Use::kDefault},
    {"TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256", "ECDHE-ECDSA-AES128-SHA256", Use::kOnDemand},
    {"TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256", "ECDHE-RSA-AES128-SHA256", Use::kOnDemand},
    {"TLS_RSA_WITH_AES_128_GCM_SHA256", "AES128-GCM-SHA256", Use::kOnDemand},
    {"TLS_RSA_WITH_AES_256_GCM_SHA384", "AES256-GCM-SHA384", Use::kOnDemand},
    {"TLS_RSA_WITH_AES_128_CBC_SHA256", "AES128-SHA256", Use::kOnDemand},
    {"TLS_RSA_WITH_AES_128_CBC_SHA", "AES128-SHA", Use::kOnDemand},
    {"TLS_RSA_WITH_AES_256_CBC_SHA", "AES256-SHA", Use::kOnDemand},
    {"TLS_AES_128_GCM_SHA256", "", Use::kTls13},
    {"TLS_AES_256_GCM_SHA384", "", Use::kTls13},
    {"TLS_CHACHA20_POLY1305_SHA256", "", Use::kTls13},
    {"TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA", "", Use::kUnused},
    {"TLS_RSA_WITH_3DES_EDE_CBC_SHA", "", Use::kUnused},
    {"TLS_ECDHE_ECDSA_WITH_RC4_128_SHA", "", Use::kUnused},
    {"TLS_ECDHE_RSA_WITH_RC4_128_SHA", "", Use::kUnused},
    {"TLS_RSA_WITH_RC4_128_SHA", "", Use::kUnused},
});

// In Go's order. OpenSSL would prefer AES-256, which takes a quarter longer.
constexpr const char* kTls13Suites =
    "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256";

const Suite* FindSuite(std::string_view name) {
  const auto* const found = std::find_if(kSuites.begin(), kSuites.end(),
                                         [name](const Suite& suite) { return suite.go == name; });
  return found == kSuites.end() ? nullptr : found;
}

// OpenSSL's list of the suites for TLS 1.2, joined with ":".
std::string CipherList(const std::vector<std::string>& names) {
  std::string list;
  for (const Suite& suite : kSuites) {
    const bool wanted = names.empty()
                            ? suite.use == Use::kDefault
                            : std::find(names.begin(), names.end(), suite.go) != names.end();
    if (wanted && !suite.openssl.empty()) {
      list += list.empty() ? "" : ":";
      list += suite.openssl;
    }
  }
  return list;
}

}  // namespace

Status CheckTlsVersions(const std::string& lowest, const std::string& highest) {
  for (const std::string& version : {lowest, highest}) {
    if (!version.empty() && version != "TLS1.2" && version != "TLS1.3") {
      return Error{Code::kInvalidArgument,
                   "unexpected TLS version \"" + version + "\" (must be one of: TLS1.2, TLS1.3)"};
    }
  }
  if (lowest == "TLS1.3" && highest == "TLS1.2") {
    return Error{Code::kInvalidArgument,
                 "min version (" + lowest + ") is greater than max version (" + highest + ")"};
  }
  return {};
}

Status CheckCipherSuites(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (FindSuite(name) == nullptr) {
      return Error{Code::kInvalidArgument, "unexpected TLS cipher suite \"" + name + "\""};
    }
  }
  return {};
}

std::vector<std::string> UnusedCipherSuites(const std::vector<std::string>& names) {
  std::vector<std::string> unused;
  for (const std::string& name : names) {
    const Suite* suite = FindSuite(name);
    if (suite != nullptr && suite->use == Use::kUnused) unused.push_back(name);
  }
  return unused;
}

Status SetProtocols(SSL_CTX* context, const std::string& lowest, const std::string& highest,
                    const std::vector<std::string>& cipher_suites) {
  TRY(CheckTlsVersions(lowest, highest));
  TRY(CheckCipherSuites(cipher_suites));
  const std::string ciphers = CipherList(cipher_suites);
  if (ciphers.empty() && highest == "TLS1.2") {
    return Error{Code::kInvalidArgument,
                 "none of the cipher suites can be used with TLS1.2; name another one, or allow "
                 "TLS1.3"};
  }
  if (!ciphers.empty() && SSL_CTX_set_cipher_list(context, ciphers.c_str()) != 1) {
    return Error{Code::kInvalidArgument, "cipher suites: " + OpenSslError()};
  }
  if (SSL_CTX_set_ciphersuites(context, kTls13Suites) != 1) {
    return Error{Code::kInvalidArgument, "cipher suites: " + OpenSslError()};
  }
  const bool only_tls13 = lowest == "TLS1.3" || ciphers.empty();
  SSL_CTX_set_min_proto_version(context, only_tls13 ? TLS1_3_VERSION : TLS1_2_VERSION);
  SSL_CTX_set_max_proto_version(context, highest == "TLS1.2" ? TLS1_2_VERSION : 0);
  return {};
}

}  // namespace quorate::tls
