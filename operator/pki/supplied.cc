#include "operator/pki/supplied.h"

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "foundation/tls/verify.h"
#include "operator/api/names.h"
#include "operator/kube/find_object.h"
#include "operator/kube/secret.h"
#include "operator/model/encryption.h"
#include "operator/model/restore_record.h"
#include "operator/pki/cert_manager.h"
#include "operator/pki/chains.h"

namespace quorate::op::pki {
namespace {

using Defects = std::vector<tls::CertificateDefect>;
using DefectKind = tls::CertificateDefect::Kind;

// "": the operator issues the certificate.
std::string SuppliedSecretName(const api::EtcdCluster& cluster, Leaf leaf) {
  const api::TlsSpec& tls = cluster.spec.tls;
  if (tls.mode == api::TlsMode::kCertManager && tls.issuer_ref) {
    return IsRequested(cluster, leaf) ? IssuedName(cluster.meta.name, leaf) : "";
  }
  if (tls.mode != api::TlsMode::kSecrets || !tls.secrets) return "";
  if (leaf == Leaf::kServer) return tls.secrets->server.name;
  return leaf == Leaf::kPeer ? tls.secrets->peer.name : tls.secrets->client.name;
}

// What the operator, the members and the backup pods need of a certificate.
tls::VerifyOptions RequirementsOf(const api::EtcdCluster& cluster, Leaf leaf,
                                  const std::string& trusted, api::Time now) {
  tls::VerifyOptions options{.authorities = trusted, .now = now};
  if (leaf != Leaf::kServer) options.usages.push_back(tls::KeyUsage::kClient);
  if (leaf == Leaf::kServer) options.hosts.push_back(api::ServiceHost(cluster));
  if (leaf == Leaf::kServer || leaf == Leaf::kPeer) {
    options.usages.push_back(tls::KeyUsage::kServer);
    options.hosts.push_back(api::MemberHost(cluster, "*"));
  }
  return options;
}

class SupplyCheck {
 public:
  SupplyCheck(const api::EtcdCluster& cluster, const CertBundle& supplied, const CertBundle& in_use,
              api::Time now)
      : cluster_(cluster), supplied_(supplied), in_use_(in_use), now_(now) {}

  // Returns the defects of the supplied certificate if the members trusted these CAs.
  Defects DefectsOf(Leaf leaf, const std::string& trusted) const {
    if (supplied_[leaf].certificate.empty()) return {};  // the operator issues it
    Defects defects = Verify(leaf, supplied_[leaf].certificate, trusted);
    if (leaf == Leaf::kServer && IsAmbiguous()) {
      defects.push_back({DefectKind::kUntrusted, "subject",
                         "comes with a CA that has the same subject as another trusted CA, and "
                         "clients cannot tell them apart without an authority key identifier (give "
                         "the new CA a different subject)"});
    }
    return defects;
  }

  // Whether the certificate in use has all of these defects too, or is gone.
  bool IsNoWorse(Leaf leaf, const Defects& defects) const {
    if (defects.empty() || in_use_[leaf].key.empty()) return true;
    const Defects known = Verify(leaf, in_use_[leaf].certificate, in_use_.trusted);
    return std::ranges::all_of(defects, [&](const tls::CertificateDefect& defect) {
      return std::ranges::any_of(known, [&](const tls::CertificateDefect& other) {
        return other.kind == defect.kind && other.what == defect.what;
      });
    });
  }

  // While a supplied certificate is rejected, the trusted CAs do not change. The other certificates
  // are still renewed, if a CA in use has signed them.
  CertBundle WithCurrentCas() const {
    CertBundle certs = in_use_;
    certs.trusted = WithoutShadowingCas(in_use_.trusted, in_use_[Leaf::kServer].certificate, now_);
    std::string signers;
    for (const std::string& authority : AuthoritiesInUse(in_use_)) signers += authority;
    for (const Leaf leaf : kLeaves) {
      if (IsNoWorse(leaf, DefectsOf(leaf, signers))) certs[leaf] = supplied_[leaf];
    }
    return certs;
  }

 private:
  Defects Verify(Leaf leaf, const std::string& chain, const std::string& trusted) const {
    auto defects = tls::VerifyCertificate({.name = "tls.crt", .bytes = chain},
                                          RequirementsOf(cluster_, leaf, trusted, now_));
    if (!defects.ok()) {
      return {{DefectKind::kUntrusted, "", "cannot be verified (" + defects.error().message + ")"}};
    }
    const bool must_be_root = leaf == Leaf::kOperator && cluster_.spec.auth.enabled;
    if (must_be_root && FactsOf(chain).front().dates.common_name != "root") {
      defects->push_back({DefectKind::kMissingName, "root",
                          "must have the common name root while auth.enabled is true, because the "
                          "operator uses it"});
    }
    return *std::move(defects);
  }

  // Whether an OpenSSL client would take the wrong CA in some phase of the rotation.
  bool IsAmbiguous() const {
    const auto shadows = [this](const std::string& bundle, const CertBundle& certs) {
      return WithoutShadowingCas(bundle, certs[Leaf::kServer].certificate, now_) != bundle;
    };
    const bool known =
        std::ranges::all_of(tls::SplitCertificates(supplied_.trusted),
                            [this](const auto& one) { return IsInBundle(one, in_use_.trusted); });
    const std::string both = known ? in_use_.trusted : supplied_.trusted + in_use_.trusted;
    return shadows(both, in_use_) || shadows(both, supplied_);
  }

  const api::EtcdCluster& cluster_;
  const CertBundle& supplied_;
  const CertBundle& in_use_;
  const api::Time now_;
};

void AddDefects(const std::string& secret, const Defects& defects, std::string& text) {
  for (const tls::CertificateDefect& defect : defects) {
    const std::string sentence = "the certificate in Secret " + secret + " " + defect.text + "; ";
    // One Secret may serve several purposes.
    if (text.find(sentence) == std::string::npos) text += sentence;
  }
}

}  // namespace

Result<tls::PemPair> ReadSuppliedPair(const kube::Json& secret) {
  const std::string name = "Secret " + kube::Name(secret);
  for (const char* key : {"tls.crt", "tls.key", "ca.crt"}) {
    if (kube::SecretValue(secret, key).empty()) {
      return Error{Code::kFailedPrecondition, name + " has no " + key + "; add it"};
    }
  }
  return tls::CleanPair(
      {.name = name + ", tls.crt", .bytes = kube::SecretValue(secret, "tls.crt")},
      {.name = name + ", tls.key", .bytes = kube::SecretValue(secret, "tls.key")});
}

Result<std::optional<SuppliedCertificates>> ReadSupplied(kube::Reader& reader,
                                                         const api::EtcdCluster& cluster) {
  SuppliedCertificates supplied;
  std::optional<kube::Json> secret;
  for (const Leaf leaf : kLeaves) {
    const std::string name = SuppliedSecretName(cluster, leaf);
    if (name.empty() && leaf == Leaf::kServer) return std::optional<SuppliedCertificates>();
    if (name.empty()) continue;
    if (!secret || kube::Name(*secret) != name) {
      secret = TRY(
          kube::FindObject(reader, kube::resources::kSecrets, {cluster.meta.namespace_name, name}));
    }
    if (!secret) {
      return Error{Code::kFailedPrecondition, "Secret " + name + " does not exist; create it"};
    }
    supplied.secrets[static_cast<std::size_t>(leaf)] = name;
    supplied.certs[leaf] = TRY(ReadSuppliedPair(*secret));
    const std::string trusted = TRY(tls::CleanCertificates(
        {.name = "Secret " + name + ", ca.crt", .bytes = kube::SecretValue(*secret, "ca.crt")}));
    if (supplied.certs.trusted.find(trusted) == std::string::npos) {
      supplied.certs.trusted += trusted;
    }
  }
  return std::optional(std::move(supplied));
}

VerifiedCertificates VerifySupplied(const api::EtcdCluster& cluster,
                                    const SuppliedCertificates& supplied, const CertBundle& in_use,
                                    api::Time now) {
  const SupplyCheck check(cluster, supplied.certs, in_use, now);
  std::string text;
  bool worse = false;
  for (const Leaf leaf : kLeaves) {
    const Defects defects = check.DefectsOf(leaf, supplied.certs.trusted);
    AddDefects(supplied.secrets[static_cast<std::size_t>(leaf)], defects, text);
    worse = worse || !check.IsNoWorse(leaf, defects);
  }
  if (text.empty()) return {supplied.certs, ""};
  const bool serves_tls = model::AcceptsTls(cluster) && !model::RecordedClusterId(cluster).empty();
  if (!serves_tls) return {std::nullopt, text + "issue a correct one"};
  // Without the members' Secret there is nothing to keep, and no pod could start.
  if (!worse || in_use[Leaf::kServer].key.empty()) {
    return {supplied.certs, text + "it is in use, so issue a correct one soon"};
  }
  return {check.WithCurrentCas(),
          text + "the old certificate stays in use until you issue a correct one"};
}

}  // namespace quorate::op::pki
