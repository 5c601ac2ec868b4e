#include "foundation/tls/tls_context.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>

#include "foundation/tls/own_certificates.h"
#include "foundation/tls/pem_file.h"

namespace quorate::tls {
namespace {

struct FreeCertificates {
  void operator()(STACK_OF(X509) * stack) const { sk_X509_pop_free(stack, X509_free); }
};
using CertificateStack = std::unique_ptr<STACK_OF(X509), FreeCertificates>;

// The certificate that belongs to the key may be anywhere in its file; the others are its chain.
Status LoadPair(LoadedTls& loaded, const std::string& cert_file, const std::string& key_file) {
  std::vector<CertificateHandle> chain = TRY(ReadCertificates(cert_file));
  const KeyHandle key = TRY(ReadPrivateKey(key_file));
  TRY(MoveLeafToFront(chain, key, cert_file, key_file));
  const CertificateHandle own = std::move(chain.front());
  chain.erase(chain.begin());
  loaded.dates = DatesOf(own.get());
  loaded.fingerprint = FingerprintOf(own.get());
  const CertificateStack issuers(sk_X509_new_null());
  for (CertificateHandle& issuer : chain) sk_X509_push(issuers.get(), issuer.release());
  if (SSL_CTX_use_cert_and_key(loaded.context.get(), own.get(), key.get(), issuers.get(), 1) != 1) {
    return BadFile(cert_file, OpenSslError());
  }
  return {};
}

// An empty file name means the system's CAs.
Status Trust(LoadedTls& loaded, const std::string& file) {
  if (file.empty()) {
    loaded.trusted = CertPool::OfSystem();
    return {};
  }
  CaBundle bundle = TRY(ReadCaBundle(file));
  loaded.ca_damage = bundle.damage;
  for (const CertificateHandle& authority : bundle.certificates) {
    loaded.authorities.push_back(FingerprintOf(authority.get()));
    // A server sends these names to its clients.
    if (SSL_CTX_add_client_CA(loaded.context.get(), authority.get()) != 1) {
      return BadFile(file, OpenSslError());
    }
  }
  loaded.trusted.emplace(std::move(bundle.certificates));
  return {};
}

std::vector<unsigned char> AlpnWire(const std::vector<std::string>& names) {
  std::vector<unsigned char> wire;
  for (const std::string& name : names) {
    wire.push_back(static_cast<unsigned char>(name.size()));
    wire.insert(wire.end(), name.begin(), name.end());
  }
  return wire;
}

// Our order of preference decides. If the client offers none of our protocols, the handshake
// continues without ALPN.
int SelectAlpn(SSL*, const unsigned char** out, unsigned char* out_size, const unsigned char* in,
               unsigned int in_size, void* argument) {
  const auto& ours = *static_cast<const std::vector<unsigned char>*>(argument);
  unsigned char* chosen = nullptr;
  if (ours.empty() ||
      SSL_select_next_proto(&chosen, out_size, ours.data(), static_cast<unsigned int>(ours.size()),
                            in, in_size) != OPENSSL_NPN_NEGOTIATED) {
    return SSL_TLSEXT_ERR_NOACK;
  }
  *out = chosen;
  return SSL_TLSEXT_ERR_OK;
}

std::shared_ptr<SSL_CTX> NewContext(const SSL_METHOD* method) {
  std::shared_ptr<SSL_CTX> context(SSL_CTX_new(method), SSL_CTX_free);
  SSL_CTX_set_mode(context.get(),
                   SSL_MODE_ENABLE_PARTIAL_WRITE | SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
  // Level 2, Debian's default, would refuse handshake signatures by RSA keys of 1024 bits.
  SSL_CTX_set_security_level(context.get(), 1);
  AllowAnyOwnCertificate(context.get());
  SSL_CTX_set_cert_verify_callback(context.get(), VerifyPeerOfSession, nullptr);
  // No session resumption: a resumed session would skip the checks against a CA or CRL that has
  // changed meanwhile.
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context.get(),
                      SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_num_tickets(context.get(), 0);
  return context;
}

}  // namespace

Result<std::shared_ptr<const LoadedTls>> LoadServer(const TlsServerOptions& options) {
  auto loaded = std::make_shared<LoadedTls>();
  loaded->context = NewContext(TLS_server_method());
  SSL_CTX* context = loaded->context.get();
  TRY(SetProtocols(context, options.min_version, options.max_version, options.cipher_suites));
  TRY(LoadPair(*loaded, options.cert_file, options.key_file));
  if (options.client_cert_auth || !options.trusted_ca_file.empty()) {
    TRY(Trust(*loaded, options.trusted_ca_file));
    const int required = options.client_cert_optional ? 0 : SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | required, nullptr);
  }
  if (!options.crl_file.empty()) loaded->revoked = TRY(ReadRevokedSerials(options.crl_file));
  loaded->allowed_cns = options.allowed_cns;
  loaded->allowed_hostnames = options.allowed_hostnames;
  loaded->alpn_wire = AlpnWire(options.alpn);
  SSL_CTX_set_alpn_select_cb(context, SelectAlpn, &loaded->alpn_wire);
  return std::shared_ptr<const LoadedTls>(std::move(loaded));
}

Result<std::shared_ptr<const LoadedTls>> LoadClient(const TlsClientOptions& options) {
  auto loaded = std::make_shared<LoadedTls>();
  loaded->context = NewContext(TLS_client_method());
  SSL_CTX* context = loaded->context.get();
  TRY(SetProtocols(context, options.min_version, options.max_version, options.cipher_suites));
  if (!options.cert_file.empty()) TRY(LoadPair(*loaded, options.cert_file, options.key_file));
  if (!options.insecure_skip_verify || !options.trusted_ca_file.empty()) {
    TRY(Trust(*loaded, options.trusted_ca_file));
  }
  if (options.insecure_skip_verify) loaded->trusted.reset();
  SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nullptr);
  loaded->allowed_cns = options.allowed_cns;
  loaded->allowed_hostnames = options.allowed_hostnames;
  loaded->alpn_wire = AlpnWire(options.alpn);
  if (!loaded->alpn_wire.empty()) {
    SSL_CTX_set_alpn_protos(context, loaded->alpn_wire.data(),
                            static_cast<unsigned int>(loaded->alpn_wire.size()));
  }
  return std::shared_ptr<const LoadedTls>(std::move(loaded));
}

}  // namespace quorate::tls
