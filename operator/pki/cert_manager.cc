#include "operator/pki/cert_manager.h"

#include <algorithm>
#include <utility>

#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/json_text.h"
#include "foundation/net/resolver.h"
#include "operator/api/cluster_identity.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/kube/find_object.h"
#include "operator/model/trust.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::pki {
namespace {

using kube::Json;
namespace resources = kube::resources;

// Annotation on a Certificate: a digest of the requested spec. The spec itself cannot be compared,
// because cert-manager and its webhooks may rewrite its fields.
constexpr const char* kAnnotationRequest = "quorate.dev/request";

const char* SuffixOf(Leaf leaf) {
  switch (leaf) {
    case Leaf::kServer:
      return "server";
    case Leaf::kPeer:
      return "peer";
    case Leaf::kOperator:
      return "operator";
    case Leaf::kApplication:
      return "application";
  }
  return "";
}

void AddHosts(const std::vector<std::string>& hosts, Json& spec) {
  for (const std::string& host : hosts) {
    Json& list = spec[net::IsAddress(host) ? "ipAddresses" : "dnsNames"];
    bool known = false;  // a Service may have an address that extraSANs names too
    for (const Json& one : list) known = known || one == host;
    if (!known) list.push_back(host);
  }
}

// etcd treats the common name as a user name, and issuers may require one. With authentication, we
// request a name that nobody would give a user by accident. Other clusters keep the names that
// their issuer has already accepted.
std::string RequestedCommonName(Leaf leaf, const DesiredCerts& desired) {
  if (leaf == Leaf::kOperator) return "root";
  const bool application = leaf == Leaf::kApplication;
  if (desired.authenticates) return application ? "application.quorate.dev" : "member.quorate.dev";
  return application ? "application" : desired.cluster;
}

Json PrivateKeyOf(const api::TlsSpec& tls) {
  const api::PrivateKeySpec key = tls.private_key.value_or(api::PrivateKeySpec());
  const int usual_bits = key.algorithm == api::KeyAlgorithm::kRsa ? 2048 : 256;
  return {{"algorithm", api::Word(key.algorithm)},
          {"size", key.size.value_or(usual_bits)},
          {"rotationPolicy", "Always"}};
}

// etcdctl inside a member's pod also uses the server certificate, as a client.
Json SpecOf(const api::EtcdCluster& cluster, const DesiredCerts& desired, Leaf leaf) {
  const api::IssuerRef& issuer = *cluster.spec.tls.issuer_ref;
  const bool serves = leaf == Leaf::kServer || leaf == Leaf::kPeer;
  Json spec = {
      {"secretName", IssuedName(cluster.meta.name, leaf)},
      {"issuerRef", {{"name", issuer.name}, {"kind", issuer.kind}, {"group", issuer.group}}},
      {"commonName", RequestedCommonName(leaf, desired)},
      {"subject", {{"organizations", {"quorate"}}}},
      {"duration", api::FormatDuration(cluster.spec.tls.cert_duration)},
      {"privateKey", PrivateKeyOf(cluster.spec.tls)},
      {"usages", Json::array({"digital signature", "key encipherment", "client auth"})}};
  if (serves) spec["usages"].push_back("server auth");
  if (leaf == Leaf::kServer) AddHosts(desired.server_hosts, spec);
  if (leaf == Leaf::kPeer) AddHosts(desired.peer_hosts, spec);
  return spec;
}

Json CertificateOf(const api::EtcdCluster& cluster, const DesiredCerts& desired, Leaf leaf) {
  Json certificate = kube::MakeObject(
      resources::kCertificates, {cluster.meta.namespace_name, IssuedName(cluster.meta.name, leaf)});
  certificate["metadata"]["labels"] =
      api::ClusterLabels(cluster.meta.name, api::IdentityOf(cluster));
  certificate["metadata"]["ownerReferences"] =
      Json::array({kube::OwnerReference(resources::kEtcdClusters, api::ToJson(cluster))});
  certificate["spec"] = SpecOf(cluster, desired, leaf);
  const std::string digest = Sha256::Of(DumpJson(certificate["spec"]));
  certificate["metadata"]["annotations"][kAnnotationRequest] =
      ToHex(std::string_view(digest)).substr(0, 16);
  return certificate;
}

}  // namespace

bool IsRequested(const api::EtcdCluster& cluster, Leaf leaf) {
  return leaf == Leaf::kServer || !model::IssuerSignsOnlyServer(cluster);
}

std::string IssuedName(const std::string& cluster, Leaf leaf) {
  return cluster + "-issued-" + SuffixOf(leaf);
}

Result<Issuance> ObserveIssuance(kube::Client& kube, const api::EtcdCluster& cluster,
                                 const DesiredCerts& desired) {
  const auto existing = kube.List(resources::kCertificates, cluster.meta.namespace_name,
                                  std::string(api::kLabelCluster) + "=" + cluster.meta.name);
  if (!existing.ok() && kube::IsNotFound(existing.error())) {
    return Issuance{"",
                    "the Certificate CRD of cert-manager.io/v1 is not installed; install "
                    "cert-manager, or choose another tls.mode"};
  }
  if (!existing.ok() && kube::ReasonOf(existing.error()) == kube::Reason::kForbidden) {
    return Issuance{"",
                    "the operator lacks RBAC permission to read cert-manager Certificates (its "
                    "chart grants it): " +
                        existing.error().message};
  }
  if (!existing.ok()) return existing.error();
  for (const Leaf leaf : kLeaves) {
    const Json wanted = CertificateOf(cluster, desired, leaf);
    if (!IsRequested(cluster, leaf)) {
      const auto is_unused = [&](const kube::ObjectPtr& one) {
        return kube::Name(*one) == kube::Name(wanted) && IsMadeFor(*one, cluster) &&
               !kube::IsDeleting(*one);
      };
      if (std::ranges::none_of(*existing, is_unused)) continue;
      return Issuance{"Certificate " + kube::Name(wanted) + " is no longer needed", ""};
    }
    bool same = false;
    for (const kube::ObjectPtr& one : *existing) {
      same = same || (kube::Name(*one) == kube::Name(wanted) && !NeedsAdoption(*one, wanted) &&
                      kube::Annotation(*one, kAnnotationRequest) ==
                          kube::Annotation(wanted, kAnnotationRequest));
    }
    if (!same) {
      return Issuance{"cert-manager needs a new or updated Certificate " + kube::Name(wanted), ""};
    }
  }
  return Issuance{};
}

Status RequestCertificates(kube::Client& kube, const api::EtcdCluster& cluster,
                           const DesiredCerts& desired) {
  for (const Leaf leaf : kLeaves) {
    const Json wanted = CertificateOf(cluster, desired, leaf);
    const auto existing =
        TRY(kube::FindObject(kube, resources::kCertificates, kube::RefOf(wanted)));
    if (!IsRequested(cluster, leaf)) {
      if (existing && IsMadeFor(*existing, cluster)) {
        TRY(kube.Delete(resources::kCertificates, kube::RefOf(wanted), {}));
      }
      continue;
    }
    if (existing && !IsMadeFor(*existing, cluster)) {
      return Error{
          Code::kFailedPrecondition,
          "Certificate " + kube::Name(wanted) +
              " exists and does not belong to this cluster; delete it, or rename the cluster"};
    }
    TRY(kube.Apply(resources::kCertificates, wanted, {}));
  }
  return {};
}

Result<std::string> WhyNotIssued(kube::Client& kube, const api::EtcdCluster& cluster, Leaf leaf) {
  const std::string name = IssuedName(cluster.meta.name, leaf);
  std::string text = "cert-manager has not issued the certificate " + name + " yet";
  const auto certificate =
      TRY(kube::FindObject(kube, resources::kCertificates, {cluster.meta.namespace_name, name}));
  const Json* conditions = certificate ? kube::Find(*certificate, "/status/conditions") : nullptr;
  if (conditions == nullptr || !conditions->is_array()) return text;
  for (const Json& condition : *conditions) {
    const std::string message = kube::Text(condition, "/message");
    if (kube::Text(condition, "/status") != "True" && !message.empty()) text += ": " + message;
  }
  return text;
}

}  // namespace quorate::op::pki
