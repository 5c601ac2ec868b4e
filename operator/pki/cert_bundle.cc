#include "operator/pki/cert_bundle.h"

#include <charconv>

#include "operator/api/names.h"
#include "operator/kube/secret.h"
#include "operator/model/trust.h"
#include "operator/pki/chains.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::pki {
namespace {

using kube::Json;

constexpr const char* kAnnotationGeneration = "quorate.dev/ca-generation";
constexpr const char* kAnnotationTrustedSince = "quorate.dev/trusted-since";
constexpr const char* kAnnotationIssued = "quorate.dev/issued";

struct StoredLeaf {
  Leaf leaf;
  const char* name;
};
constexpr std::array kOfMembers = {StoredLeaf{Leaf::kServer, "server"},
                                   StoredLeaf{Leaf::kPeer, "peer"},
                                   StoredLeaf{Leaf::kOperator, "operator"}};

tls::PemPair PairIn(const Json& secret, const std::string& name) {
  return {.certificate = kube::SecretValue(secret, name + ".crt"),
          .key = kube::SecretValue(secret, name + ".key")};
}

void PutPair(Json& values, const std::string& name, const tls::PemPair& pair) {
  values[name + ".crt"] = pair.certificate;
  values[name + ".key"] = pair.key;
}

void Annotate(Json& secret, const char* key, const std::optional<api::Time>& time) {
  if (time) secret["metadata"]["annotations"][key] = api::FormatTime(*time);
}

// Kamaji has one field for the CA that signs and the CAs that it trusts. It signs with the first.
Json ClientCaSecret(const api::EtcdCluster& cluster, const CertBundle& certs) {
  const ClientCa& ca = certs.client_ca;
  Json values{{"ca.crt", ca.current.certificate + certs.trusted}, {"previous.crt", ca.previous}};
  PutPair(values, "tls", ca.current);
  PutPair(values, "next", ca.next);
  return MakeRetainedSecret(cluster, api::ClientCaSecretName(cluster.meta.name), std::move(values));
}

}  // namespace

CertBundle ReadCertBundle(const Secrets& secrets) {
  CertBundle certs;
  if (secrets.authority) {
    certs.authority = PairIn(*secrets.authority, "tls");
    const std::string text = kube::Annotation(*secrets.authority, kAnnotationGeneration);
    std::from_chars(text.data(), text.data() + text.size(), certs.generation);
  }
  if (secrets.members) {
    certs.trusted = kube::SecretValue(*secrets.members, "ca.crt");
    certs.since = api::ParseTime(kube::Annotation(*secrets.members, kAnnotationTrustedSince));
    certs.issued = api::ParseTime(kube::Annotation(*secrets.members, kAnnotationIssued));
    for (const auto& [leaf, name] : kOfMembers) certs[leaf] = PairIn(*secrets.members, name);
    const std::string peer_cas = kube::SecretValue(*secrets.members, api::kPeerCasKey);
    certs.has_member_bundles = !peer_cas.empty();
    if (peer_cas != certs.trusted && !FactsOf(peer_cas).empty()) certs.own_trusted = peer_cas;
  }
  if (secrets.client_ca) {
    certs.client_ca = {.current = PairIn(*secrets.client_ca, "tls"),
                       .next = PairIn(*secrets.client_ca, "next"),
                       .previous = kube::SecretValue(*secrets.client_ca, "previous.crt")};
  }
  if (secrets.connection) {
    certs[Leaf::kApplication] = PairIn(*secrets.connection, "tls");
    // Applications may still have certificates of a CA that no longer signs.
    if (!secrets.members) certs.trusted = kube::SecretValue(*secrets.connection, "ca.crt");
    // If ca.crt is outdated, leave the endpoints empty so that the connection Secret is rewritten.
    const bool current = kube::SecretValue(*secrets.connection, "ca.crt") == certs.trusted;
    if (current) certs.endpoints = kube::SecretValue(*secrets.connection, "endpoints");
  }
  return certs;
}

Secrets WriteCertBundle(const api::EtcdCluster& cluster, const CertBundle& certs) {
  const std::string& name = cluster.meta.name;
  Secrets secrets;
  if (!certs.authority.key.empty()) {
    Json values;
    PutPair(values, "tls", certs.authority);
    secrets.authority =
        MakeRetainedSecret(cluster, api::AuthoritySecretName(name), std::move(values));
    (*secrets.authority)["metadata"]["annotations"][kAnnotationGeneration] =
        std::to_string(certs.generation);
  }
  Json members{{"ca.crt", certs.trusted}};
  for (const auto& [leaf, file] : kOfMembers) PutPair(members, file, certs[leaf]);
  if (certs.has_member_bundles || model::HasSeparateTrust(cluster)) {
    members[api::kPeerCasKey] = certs.peer_cas();
    members[api::kClientCasKey] = certs.client_cas();
  }
  if (!certs.client_ca.current.key.empty()) secrets.client_ca = ClientCaSecret(cluster, certs);
  secrets.members = MakeClusterSecret(cluster, api::MembersSecretName(name), std::move(members));
  Annotate(*secrets.members, kAnnotationTrustedSince, certs.since);
  Annotate(*secrets.members, kAnnotationIssued, certs.issued);
  if (certs.endpoints.empty()) return secrets;
  Json connection{{"ca.crt", certs.trusted}, {"endpoints", certs.endpoints}};
  PutPair(connection, "tls", certs[Leaf::kApplication]);
  secrets.connection =
      MakeClusterSecret(cluster, api::ConnectionSecretName(name), std::move(connection));
  AddRequestedFields(cluster.spec.connection_secret, *secrets.connection);
  return secrets;
}

}  // namespace quorate::op::pki
