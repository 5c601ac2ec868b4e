#include "foundation/tls/verify.h"

#include <utility>

#include "foundation/tls/chain.h"
#include "foundation/tls/pem_file.h"

namespace quorate::tls {
namespace {

Result<CertPool> PoolOf(const std::string& authorities) {
  return CertPool(TRY(ParseCertificates({.name = "the trusted CAs", .bytes = authorities})));
}

}  // namespace

// A required host "*.a" matches only the same wildcard, which is what "any host in a" needs.
Result<std::vector<CertificateDefect>> VerifyCertificate(const PemFile& chain,
                                                         const VerifyOptions& options) {
  std::vector<CertificateHandle> presented = TRY(ParseCertificates(chain));
  const CertPool trusted = TRY(PoolOf(options.authorities));
  return FindDefects(std::move(presented), trusted, {options.usages, options.hosts, options.now});
}

Result<ServerVerifier> ServerVerifier::Make(const std::string& authorities) {
  CertPool trusted = authorities.empty() ? CertPool::OfSystem() : TRY(PoolOf(authorities));
  return ServerVerifier(std::make_shared<const CertPool>(std::move(trusted)));
}

Status ServerVerifier::Verify(const std::string& chain, const std::string& host) const {
  std::vector<CertificateHandle> presented =
      TRY(ParseCertificates({.name = "the server's certificates", .bytes = chain}));
  const std::vector<CertificateDefect> defects =
      FindDefects(std::move(presented), *trusted_,
                  {{KeyUsage::kServer}, {host}, std::chrono::system_clock::now()});
  if (!defects.empty()) return ToHandshakeError(defects.front());
  return {};
}

}  // namespace quorate::tls
