#include "foundation/tls/tls_context.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>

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

bool IsValidNow(const X509* certificate) {
  return X509_cmp_current_time(X509_get0_notBefore(certificate)) < 0 &&
         X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0;
}

// During a CA rotation, a bundle can hold two CAs with the same subject, and a certificate need not
// identify its signer. OpenSSL would take the first one. As in Go, we choose by signature.
int FindIssuer(X509** issuer, X509_STORE_CTX* verification, X509* certificate) {
  const CertificateStack named(
      X509_STORE_CTX_get1_certs(verification, X509_get_issuer_name(certificate)));
  X509* found = nullptr;
  ERR_set_mark();
  for (int i = 0; sk_X509_num(named.get()) > 1 && i < sk_X509_num(named.get()); ++i) {
    X509* candidate = sk_X509_value(named.get(), i);
    if (found != nullptr && !IsValidNow(candidate)) continue;
    if (X509_verify(certificate, X509_get0_pubkey(candidate)) == 1) found = candidate;
  }
  ERR_pop_to_mark();
  if (found == nullptr) return X509_STORE_CTX_get1_issuer(issuer, verification, certificate);
  X509_up_ref(found);
  *issuer = found;
  return 1;
}

Status Trust(LoadedTls& loaded, const std::string& file) {
  SSL_CTX* context = loaded.context.get();
  X509_STORE* store = SSL_CTX_get_cert_store(context);
  for (const CertificateHandle& authority : TRY(ReadCertificates(file))) {
    if (X509_STORE_add_cert(store, authority.get()) != 1) return BadFile(file, OpenSslError());
    loaded.authorities.push_back(FingerprintOf(authority.get()));
    // A server sends these names to its clients.
    if (SSL_CTX_add_client_CA(context, authority.get()) != 1) return BadFile(file, OpenSslError());
  }
  FindChainsAsGoDoes(store);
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
  // Level 1 admits the keys that Go admits: RSA from 1024 bits, no signatures with SHA-1. Debian's
  // default, level 2, would reject certificates that work with etcd.
  SSL_CTX_set_security_level(context.get(), 1);
  // No session resumption: a resumed session would skip the checks against a CA or CRL that has
  // changed meanwhile.
  SSL_CTX_set_session_cache_mode(context.get(), SSL_SESS_CACHE_OFF);
  SSL_CTX_set_options(context.get(),
                      SSL_OP_NO_TICKET | SSL_OP_NO_RENEGOTIATION | SSL_OP_CIPHER_SERVER_PREFERENCE);
  SSL_CTX_set_num_tickets(context.get(), 0);
  return context;
}

}  // namespace

void FindChainsAsGoDoes(X509_STORE* store) {
  X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN);
  X509_STORE_set_get_issuer(store, FindIssuer);
}

Result<std::shared_ptr<const LoadedTls>> LoadServer(const TlsServerOptions& options) {
  auto loaded = std::make_shared<LoadedTls>();
  loaded->context = NewContext(TLS_server_method());
  SSL_CTX* context = loaded->context.get();
  TRY(SetProtocols(context, options.min_version, options.max_version, options.cipher_suites));
  TRY(LoadPair(*loaded, options.cert_file, options.key_file));
  if (!options.trusted_ca_file.empty()) {
    TRY(Trust(*loaded, options.trusted_ca_file));
  } else if (options.client_cert_auth) {
    SSL_CTX_set_default_verify_paths(context);
  }
  if (options.client_cert_auth || !options.trusted_ca_file.empty()) {
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nullptr);
    SSL_CTX_set_purpose(context, X509_PURPOSE_SSL_CLIENT);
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
  if (options.trusted_ca_file.empty()) {
    SSL_CTX_set_default_verify_paths(context);
  } else {
    TRY(Trust(*loaded, options.trusted_ca_file));
  }
  SSL_CTX_set_verify(context, options.insecure_skip_verify ? SSL_VERIFY_NONE : SSL_VERIFY_PEER,
                     nullptr);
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
