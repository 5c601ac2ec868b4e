// VerifyCertificate: checks offline whether a TLS handshake would accept a certificate.
//
// It builds chains and matches names with the same code as this library's handshakes.
//
// Errors: FailedPrecondition for a text that is not PEM.
// Thread: any.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/tls/certificate.h"

namespace quorate::tls {

struct VerifyOptions {
  std::string authorities;           // PEM: the trusted CAs
  std::vector<KeyUsage> usages{};    // it must allow each of them
  std::vector<std::string> hosts{};  // it must be valid for each of them; "*.a": for any host in a
  std::chrono::system_clock::time_point now;
};

struct CertificateDefect {
  enum class Kind { kUntrusted, kExpired, kNotYetValid, kWrongUsage, kMissingName };

  Kind kind;
  std::string what;  // the usage or the host; "" for the other kinds
  std::string text;  // continues "the certificate ...": "expired at 2026-01-01T00:00:00Z"
};

// `chain` begins with the certificate; its intermediate CAs follow. Returns one defect for each
// kind, usage and host; empty: it is accepted.
Result<std::vector<CertificateDefect>> VerifyCertificate(const PemFile& chain,
                                                         const VerifyOptions& options);

}  // namespace quorate::tls
