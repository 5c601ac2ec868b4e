#include "foundation/tls/own_certificates.h"

#include <openssl/ssl.h>

#include <atomic>
#include <mutex>

namespace quorate::tls {
namespace {

using SecurityCallback = int (*)(const SSL*, const SSL_CTX*, int, int, int, void*, void*);

std::atomic<SecurityCallback> g_default_security_callback = nullptr;

// The operations for the other side's certificates have the bit SSL_SECOP_PEER, and do not match.
int CheckAllButOwnCertificates(const SSL* ssl, const SSL_CTX* context, int operation, int bits,
                               int nid, void* other, void* data) {
  if (operation == SSL_SECOP_EE_KEY || operation == SSL_SECOP_CA_KEY ||
      operation == SSL_SECOP_CA_MD) {
    return 1;
  }
  return g_default_security_callback.load()(ssl, context, operation, bits, nid, other, data);
}

void OnNewContext(void* context, void*, CRYPTO_EX_DATA*, int, long, void*) {
  AllowAnyOwnCertificate(static_cast<SSL_CTX*>(context));
}

}  // namespace

void AllowAnyOwnCertificate(SSL_CTX* context) {
  const SecurityCallback current = SSL_CTX_get_security_callback(context);
  if (current == CheckAllButOwnCertificates) return;
  g_default_security_callback = current;
  SSL_CTX_set_security_callback(context, CheckAllButOwnCertificates);
}

void AllowAnyOwnCertificateInNewContexts() {
  static std::once_flag once;
  std::call_once(once,
                 [] { SSL_CTX_get_ex_new_index(0, nullptr, OnNewContext, nullptr, nullptr); });
}

}  // namespace quorate::tls
