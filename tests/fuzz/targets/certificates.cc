// The certificates that a client or a peer presents in a handshake, and the matching of their names
// against hosts and name constraints.
#include <openssl/err.h>
#include <openssl/x509.h>

#include <vector>

#include "foundation/base/check.h"
#include "foundation/tls/chain.h"
#include "foundation/tls/name_matching.h"
#include "tests/fuzz/feed.h"
#include "tests/fuzz/target.h"

namespace quorate::tls {
namespace {

constexpr std::size_t kCertificatesMax = 4;

std::vector<CertificateHandle> Decode(std::string_view der) {
  std::vector<CertificateHandle> certificates;
  const auto* at = reinterpret_cast<const unsigned char*>(der.data());
  const unsigned char* const end = at + der.size();
  while (at != end && certificates.size() < kCertificatesMax) {
    CertificateHandle certificate(d2i_X509(nullptr, &at, end - at));
    if (certificate == nullptr) break;
    certificates.push_back(std::move(certificate));
  }
  return certificates;
}

// The last certificate is trusted. Nobody checks its signature, so it may change without breaking
// the chain.
void VerifyChain(std::vector<CertificateHandle> chain, const std::string& host) {
  if (chain.empty()) return;
  const ParsedCertificate leaf = ParseCertificate(Share(chain.front().get()));
  const ParsedCertificate root = ParseCertificate(Share(chain.back().get()));
  const GeneralNames names = leaf.names.value_or(GeneralNames());
  for (const std::string& address : names.addresses) (void)FormatAddress(address);
  (void)CheckNameConstraints(names, root);
  CertPool trusted;
  trusted.Add(ParseCertificate(Share(chain.back().get())));
  const auto now = std::chrono::sys_days(std::chrono::year(2027) / 1 / 1);
  if (!FindDefects(std::move(chain), trusted, {{KeyUsage::kClient}, {host}, now}).empty()) return;
  CHECK(leaf.malformed.empty() && CheckHandshakeKey(leaf).ok() && CheckHost(leaf, host).ok());
}

GeneralNames MakeNames(fuzz::Feed& feed) {
  GeneralNames names;
  for (auto* list : {&names.dns, &names.emails, &names.uris}) {
    if (const std::string_view name = feed.Text(); !name.empty()) list->emplace_back(name);
  }
  return names;
}

// Without DER, whose lengths break when a name grows or shrinks.
void MatchNames(fuzz::Feed& feed, const std::string& host) {
  const GeneralNames names = MakeNames(feed);
  ParsedCertificate certificate;
  certificate.names = names;
  (void)CheckHost(certificate, host);
  certificate.has_name_constraints = true;
  certificate.permitted = MakeNames(feed);
  const bool permitted = CheckNameConstraints(names, certificate).ok();
  certificate.excluded = MakeNames(feed);
  CHECK(permitted || !CheckNameConstraints(names, certificate).ok());
}

FUZZ_TARGET(certificates) {
  fuzz::Feed feed(input);
  const bool names_only = feed.Flag();
  const std::string host(feed.Text());
  if (names_only) return MatchNames(feed, host);
  VerifyChain(Decode(feed.Rest()), host);
  ERR_clear_error();
}

}  // namespace
}  // namespace quorate::tls
