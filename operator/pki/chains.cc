#include "operator/pki/chains.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace quorate::op::pki {
namespace {

bool LooksLikeIssuer(const tls::CertificateFacts& authority,
                     const tls::CertificateFacts& signed_one, api::Time now) {
  const bool other_key = !authority.subject_key_id.empty() &&
                         !signed_one.authority_key_id.empty() &&
                         authority.subject_key_id != signed_one.authority_key_id;
  return authority.subject == signed_one.issuer && !other_key && now < authority.dates.not_after;
}

}  // namespace

std::vector<tls::CertificateFacts> FactsOf(const std::string& pem) {
  if (pem.empty()) return {};
  auto facts = tls::ReadCertificateFacts({.name = "a certificate", .bytes = pem});
  return facts.ok() ? *std::move(facts) : std::vector<tls::CertificateFacts>();
}

bool IsInBundle(const std::string& pem, const std::string& bundle) {
  const auto wanted = FactsOf(pem);
  const auto all = FactsOf(bundle);
  return !wanted.empty() && std::ranges::find(all, wanted.front().fingerprint,
                                              &tls::CertificateFacts::fingerprint) != all.end();
}

bool HasSigned(const std::string& authority, const std::string& certificate) {
  const auto is_signer =
      tls::IsSignedBy({.name = "", .bytes = certificate}, {.name = "", .bytes = authority});
  return is_signer.ok() && *is_signer;
}

int SixthsElapsed(const tls::CertificateDates& dates, std::chrono::hours backdated, api::Time now) {
  const auto issued = dates.not_before + backdated;
  const auto life = dates.not_after - issued;
  // A certificate that is not valid yet was issued while the clock was wrong.
  if (life.count() <= 0 || now >= dates.not_after || now < dates.not_before) return kExpired;
  return static_cast<int>((now - issued) / (life / 6));
}

std::vector<std::string> AuthoritiesInUse(const CertBundle& certs) {
  std::vector<std::string> authorities;
  std::vector<std::string> signed_ones;
  for (const tls::PemPair& pair : certs.leaves) {
    const std::vector<std::string> chain = tls::SplitCertificates(pair.certificate);
    signed_ones.insert(signed_ones.end(), chain.begin(), chain.end());
    if (chain.size() > 1) authorities.insert(authorities.end(), chain.begin() + 1, chain.end());
  }
  std::vector<std::string> others = tls::SplitCertificates(certs.trusted);
  for (std::size_t i = 0; i < signed_ones.size(); ++i) {
    const std::string one = signed_ones[i];  // a copy, because the list grows
    std::erase_if(others, [&](const std::string& authority) {
      if (!HasSigned(authority, one)) return false;
      authorities.push_back(authority);
      signed_ones.push_back(authority);
      return true;
    });
  }
  return authorities;
}

bool IsSignedByCaInUse(const CertBundle& certs, const std::string& chain) {
  std::string signers;
  for (const std::string& authority : AuthoritiesInUse(certs)) signers += authority;
  return std::ranges::any_of(tls::SplitCertificates(chain),
                             [&](const std::string& one) { return HasSigned(signers, one); });
}

std::string WithoutShadowingCas(const std::string& bundle, const std::string& chain,
                                api::Time now) {
  std::vector<std::string> authorities = tls::SplitCertificates(bundle);
  if (authorities.size() < 2) return bundle;
  const auto facts = FactsOf(bundle);
  if (facts.size() != authorities.size()) return bundle;
  std::vector<std::size_t> shadowing;
  for (const std::string& certificate : tls::SplitCertificates(chain)) {
    const auto own = FactsOf(certificate);
    std::vector<std::size_t> before_signer;
    for (std::size_t i = 0; i < facts.size() && !own.empty(); ++i) {
      if (!LooksLikeIssuer(facts[i], own.front(), now)) continue;
      if (HasSigned(authorities[i], certificate)) {
        shadowing.insert(shadowing.end(), before_signer.begin(), before_signer.end());
        break;
      }
      before_signer.push_back(i);
    }
  }
  if (shadowing.empty()) return bundle;
  for (const std::size_t i : shadowing) authorities[i].clear();
  std::string rest;
  for (const std::string& authority : authorities) rest += authority;
  return rest;
}

}  // namespace quorate::op::pki
