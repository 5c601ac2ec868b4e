#include "tls/chains.h"

#include <algorithm>
#include <cstddef>
#include <utility>

namespace quorate::tls {
namespace {

bool LooksLikeIssuer(const net::CertificateFacts& authority,
                     const net::CertificateFacts& signed_one, api::Time now) {
  const bool other_key = !authority.subject_key_id.empty() &&
                         !signed_one.authority_key_id.empty() &&
                         authority.subject_key_id != signed_one.authority_key_id;
  return authority.subject == signed_one.issuer && !other_key && now < authority.dates.not_after;
}

}  // namespace

std::vector<net::CertificateFacts> FactsOf(const std::string& pem) {
  if (pem.empty()) return {};
  auto facts = net::ReadCertificateFacts({.name = "a certificate", .bytes = pem});
  return facts.ok() ? *std::move(facts) : std::vector<net::CertificateFacts>();
}

bool IsInBundle(const std::string& pem, const std::string& bundle) {
  const auto wanted = FactsOf(pem);
  const auto all = FactsOf(bundle);
  return !wanted.empty() && std::ranges::find(all, wanted.front().fingerprint,
                                              &net::CertificateFacts::fingerprint) != all.end();
}

bool HasSigned(const std::string& authority, const std::string& certificate) {
  const auto is_signer =
      net::IsSignedBy({.name = "", .bytes = certificate}, {.name = "", .bytes = authority});
  return is_signer.ok() && *is_signer;
}

std::vector<std::string> AuthoritiesInUse(const Wallet& wallet) {
  std::vector<std::string> authorities;
  std::vector<std::string> signed_ones;
  for (const net::PemPair& pair : wallet.leaves) {
    const std::vector<std::string> chain = net::SplitCertificates(pair.certificate);
    signed_ones.insert(signed_ones.end(), chain.begin(), chain.end());
    if (chain.size() > 1) authorities.insert(authorities.end(), chain.begin() + 1, chain.end());
  }
  std::vector<std::string> others = net::SplitCertificates(wallet.trusted);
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

bool IsSignedByCaInUse(const Wallet& wallet, const std::string& chain) {
  std::string signers;
  for (const std::string& authority : AuthoritiesInUse(wallet)) signers += authority;
  return std::ranges::any_of(net::SplitCertificates(chain),
                             [&](const std::string& one) { return HasSigned(signers, one); });
}

std::string WithoutShadowingCas(const std::string& bundle, const std::string& chain,
                                api::Time now) {
  std::vector<std::string> authorities = net::SplitCertificates(bundle);
  if (authorities.size() < 2) return bundle;
  const auto facts = FactsOf(bundle);
  if (facts.size() != authorities.size()) return bundle;
  std::vector<std::size_t> shadowing;
  for (const std::string& certificate : net::SplitCertificates(chain)) {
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

}  // namespace quorate::tls
