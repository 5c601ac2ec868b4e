#include "foundation/tls/chain.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/tls/name_matching.h"

namespace quorate::tls {
namespace {

using DefectKind = CertificateDefect::Kind;
using Defects = std::vector<CertificateDefect>;
using Chain = std::vector<const ParsedCertificate*>;  // from the leaf to a trusted certificate

constexpr int kMaxSignatureChecks = 100;  // for all chains of one certificate, as in Go

// A renewed CA counts as the same one, so that a chain cannot go round in circles.
bool IsSameIdentity(const ParsedCertificate& a, const ParsedCertificate& b) {
  return a.subject == b.subject && a.names == b.names &&
         X509_PUBKEY_eq(X509_get_X509_PUBKEY(a.handle.get()),
                        X509_get_X509_PUBKEY(b.handle.get())) == 1;
}

// Finds the chains whose signatures are valid. Everything else is checked afterwards.
class ChainSearch {
 public:
  ChainSearch(const ParsedCertificate& leaf, const CertPool& trusted, const CertPool& intermediates)
      : trusted_(trusted), intermediates_(intermediates), path_{&leaf} {
    if (trusted.Contains(leaf)) {
      chains_.push_back(path_);
    } else {
      Extend();
    }
  }

  const std::vector<Chain>& chains() const { return chains_; }
  // Why the first CA with a matching subject is not the issuer; "" if no subject matched.
  const std::string& hint() const { return hint_; }

 private:
  void Extend() {
    const std::string& issuer = path_.back()->issuer;
    for (const ParsedCertificate& root : trusted_.WithSubject(issuer)) {
      if (!HasSignedLast(root, true)) continue;
      chains_.push_back(path_);
      chains_.back().push_back(&root);
    }
    for (const ParsedCertificate& intermediate : intermediates_.WithSubject(issuer)) {
      if (!HasSignedLast(intermediate, false)) continue;
      path_.push_back(&intermediate);
      Extend();
      path_.pop_back();
    }
  }

  bool HasSignedLast(const ParsedCertificate& candidate, bool is_trusted) {
    if (++checks_ > kMaxSignatureChecks) return false;
    const auto is_candidate = [&](const auto* link) { return IsSameIdentity(*link, candidate); };
    if (std::ranges::any_of(path_, is_candidate)) return false;
    const Status signature = is_trusted || candidate.is_ca
                                 ? CheckSignature(*path_.back(), candidate)
                                 : Error{Code::kUnauthenticated, "it is not marked as a CA"};
    if (!signature.ok() && hint_.empty()) {
      hint_ = "the CA \"" + candidate.dates.common_name +
              "\" does not count as its issuer: " + signature.error().message;
    }
    return signature.ok();
  }

  const CertPool& trusted_;
  const CertPool& intermediates_;
  Chain path_;
  std::vector<Chain> chains_;
  std::string hint_;
  int checks_ = 0;
};

// Keeps the first defect of each kind and subject.
void AddDefect(Defects& defects, CertificateDefect defect) {
  const bool known = std::ranges::any_of(defects, [&](const CertificateDefect& other) {
    return other.kind == defect.kind && other.what == defect.what;
  });
  if (!known) defects.push_back(std::move(defect));
}

CertificateDefect InvalidChain(const std::string& reason) {
  return {DefectKind::kUntrusted, "", "has no valid chain to a trusted CA (" + reason + ")",
          reason};
}

std::string DependencyOn(const Chain& chain, std::size_t depth) {
  return depth == 0 ? "" : "depends on the CA \"" + chain[depth]->dates.common_name + "\", which ";
}

void CheckDates(const Chain& chain, std::chrono::system_clock::time_point now, Defects& defects) {
  const auto error = [now](const std::string& relation) {
    return "certificate has expired or is not yet valid: current time " + FormatRfc3339(now) +
           relation;
  };
  for (std::size_t depth = 0; depth < chain.size(); ++depth) {
    const CertificateDates& dates = chain[depth]->dates;
    if (now < dates.not_before) {
      const std::string date = FormatRfc3339(dates.not_before);
      AddDefect(defects, {DefectKind::kNotYetValid, "",
                          DependencyOn(chain, depth) + "is not valid before " + date,
                          error(" is before " + date)});
    } else if (now > dates.not_after) {
      const std::string date = FormatRfc3339(dates.not_after);
      AddDefect(defects,
                {DefectKind::kExpired, "", DependencyOn(chain, depth) + "expired at " + date,
                 error(" is after " + date)});
    }
  }
}

// A CA's extended key usages restrict all certificates below it.
void CheckUsage(const Chain& chain, KeyUsage usage, Defects& defects) {
  const bool server = usage == KeyUsage::kServer;
  const std::string name = server ? "serverAuth" : "clientAuth";
  for (std::size_t depth = 0; depth < chain.size(); ++depth) {
    if (server ? chain[depth]->allows_server_auth : chain[depth]->allows_client_auth) continue;
    AddDefect(defects, {DefectKind::kWrongUsage, name,
                        DependencyOn(chain, depth) + "does not allow the key usage " + name,
                        "certificate specifies an incompatible key usage"});
  }
}

// Policies matter only if a CA below the anchor requires one. OpenSSL and Go both follow RFC 5280.
bool SatisfiesPolicies(const Chain& chain) {
  const auto is_constrained = [](const auto* link) { return link->has_policy_constraints; };
  if (std::none_of(chain.begin(), chain.end() - 1, is_constrained)) return true;
  STACK_OF(X509)* certificates = sk_X509_new_null();
  for (const ParsedCertificate* link : chain) sk_X509_push(certificates, link->handle.get());
  STACK_OF(ASN1_OBJECT)* accepted = sk_ASN1_OBJECT_new_null();
  sk_ASN1_OBJECT_push(accepted, OBJ_nid2obj(NID_any_policy));
  X509_POLICY_TREE* tree = nullptr;
  int is_required = 0;
  const int result = X509_policy_check(&tree, &is_required, certificates, accepted, 0);
  X509_policy_tree_free(tree);
  sk_ASN1_OBJECT_free(accepted);
  sk_X509_free(certificates);
  return result == X509_PCY_TREE_VALID;
}

// Returns why the constraints of its certificates forbid the chain, or "".
std::string ViolatedConstraint(const Chain& chain) {
  for (std::size_t depth = 0; depth < chain.size(); ++depth) {
    const ParsedCertificate& link = *chain[depth];
    if (link.has_unhandled_critical_extension) return "unhandled critical extension";
    if (link.max_intermediates && std::cmp_greater(depth, *link.max_intermediates + 1)) {
      return "too many intermediates for path length constraint";
    }
    for (std::size_t below = 0; below < depth; ++below) {
      if (!chain[below]->names) continue;
      const Status allowed = CheckNameConstraints(*chain[below]->names, link);
      if (allowed.ok()) continue;
      return "a root or intermediate certificate is not authorized to sign for this name: " +
             allowed.error().message;
    }
  }
  return SatisfiesPolicies(chain) ? "" : "no valid chains built: invalid policies";
}

Defects DefectsOf(const Chain& chain, const ChainRequirements& requirements) {
  Defects defects;
  CheckDates(chain, requirements.now, defects);
  if (const std::string violated = ViolatedConstraint(chain); !violated.empty()) {
    AddDefect(defects, InvalidChain(violated));
  }
  for (const KeyUsage usage : requirements.usages) CheckUsage(chain, usage, defects);
  return defects;
}

Defects DefectsOfBestChain(const ParsedCertificate& leaf, const ChainSearch& search,
                           const ChainRequirements& requirements) {
  std::optional<Defects> best;
  for (const Chain& chain : search.chains()) {
    Defects defects = DefectsOf(chain, requirements);
    if (!best || defects.size() < best->size()) best = std::move(defects);
  }
  if (best) return *std::move(best);
  const std::string hint = search.hint().empty() ? "" : "; " + search.hint();
  Defects defects = {InvalidChain("certificate signed by unknown authority" + hint)};
  for (CertificateDefect& own : DefectsOf({&leaf}, requirements)) {
    AddDefect(defects, std::move(own));
  }
  return defects;
}

}  // namespace

std::vector<CertificateDefect> FindDefects(std::vector<CertificateHandle> presented,
                                           const CertPool& trusted,
                                           const ChainRequirements& requirements) {
  CHECK(!presented.empty());
  ERR_set_mark();
  const ParsedCertificate leaf = ParseCertificate(std::move(presented.front()));
  std::string unusable = leaf.malformed;
  if (const Status key = CheckHandshakeKey(leaf); !key.ok()) unusable = key.error().message;
  CertPool intermediates;
  for (std::size_t i = 1; i < presented.size(); ++i) {
    ParsedCertificate intermediate = ParseCertificate(std::move(presented[i]));
    if (unusable.empty()) unusable = intermediate.malformed;  // even if no chain needs it
    intermediates.Add(std::move(intermediate));
  }
  Defects defects;
  if (unusable.empty()) {
    defects = DefectsOfBestChain(leaf, ChainSearch(leaf, trusted, intermediates), requirements);
  } else {
    defects.push_back({DefectKind::kUntrusted, "", "cannot be used (" + unusable + ")", unusable});
  }
  for (const std::string& host : requirements.hosts) {
    const Status named = CheckHost(leaf, host);
    if (named.ok()) continue;
    AddDefect(defects,
              {DefectKind::kMissingName, host, "lacks the name " + host, named.error().message});
  }
  ERR_pop_to_mark();
  return defects;
}

Error ToHandshakeError(const CertificateDefect& defect) {
  return {Code::kUnauthenticated, std::string(kVerificationFailed) + defect.x509_error};
}

}  // namespace quorate::tls
