// Verify: checks certificates outside this library's handshakes, with the same code and rules
// (chain.h): offline for the operator, and for the connections that gRPC makes.
//
// Errors: FailedPrecondition for a text that is not PEM.
// Thread: any.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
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
  std::string what;          // the usage or the host; "" for the other kinds
  std::string text;          // continues "the certificate ...": "expired at 2026-01-01T00:00:00Z"
  std::string x509_error{};  // what Go reports for it, without the prefix "x509: "
};

// How the error of a handshake begins if this side has refused the other's certificate.
inline constexpr std::string_view kVerificationFailed = "tls: failed to verify certificate: x509: ";

// `chain` begins with the certificate; its intermediate CAs follow. Returns one defect for each
// kind, usage and host; empty: it is accepted.
Result<std::vector<CertificateDefect>> VerifyCertificate(const PemFile& chain,
                                                         const VerifyOptions& options);

class CertPool;

class ServerVerifier {
 public:
  // `authorities` is PEM; empty for the system's CAs.
  static Result<ServerVerifier> Make(const std::string& authorities);

  // `chain` is PEM, as the server has sent it. Errors: kUnauthenticated, beginning with
  // kVerificationFailed.
  Status Verify(const std::string& chain, const std::string& host) const;

 private:
  explicit ServerVerifier(std::shared_ptr<const CertPool> trusted) : trusted_(std::move(trusted)) {}

  std::shared_ptr<const CertPool> trusted_;
};

}  // namespace quorate::tls
