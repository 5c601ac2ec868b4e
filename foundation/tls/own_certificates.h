// OwnCertificates: keeps OpenSSL from judging the certificates that this process presents.
//
// OpenSSL refuses to load a chain with a short RSA key, or with a SHA-1 signature anywhere in it.
// Go presents such a chain and lets the other side decide, which may trust an intermediate CA
// without looking at its signature. Neither function changes how the other side is verified.
//
// Thread: any.
#pragma once

struct ssl_ctx_st;

namespace quorate::tls {

void AllowAnyOwnCertificate(ssl_ctx_st* context);

// The same for every context that the process creates from now on. gRPC gives no access to its
// contexts.
void AllowAnyOwnCertificateInNewContexts();

}  // namespace quorate::tls
