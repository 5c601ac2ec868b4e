// Chain: decides whether a certificate is accepted, as Go's crypto/x509 and crypto/tls do.
//
// etcd's users have certificates that work with Go. OpenSSL's own verification refuses some of
// them, and accepts others that Go refuses, so every handshake and every offline check calls this
// instead. It tries all chains from the certificate to a trusted one. An issuer is found by its
// subject and its signature; key identifiers do not matter. Every trusted certificate is an anchor,
// whether or not it is self-signed. docs/standalone/tls.md lists the rules.
//
// Only .cc files include this.
//
// Thread: any.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/tls/cert_pool.h"
#include "foundation/tls/verify.h"

namespace quorate::tls {

struct ChainRequirements {
  std::vector<KeyUsage> usages;    // it must allow each of them
  std::vector<std::string> hosts;  // it must be valid for each of them
  std::chrono::system_clock::time_point now;
};

// `presented` is the certificate, followed by intermediate CAs in any order. Returns the defects of
// the best chain; empty if it is accepted. REQUIRES: !presented.empty().
std::vector<CertificateDefect> FindDefects(std::vector<CertificateHandle> presented,
                                           const CertPool& trusted,
                                           const ChainRequirements& requirements);

// The error of a handshake that fails for this defect.
Error ToHandshakeError(const CertificateDefect& defect);

}  // namespace quorate::tls
