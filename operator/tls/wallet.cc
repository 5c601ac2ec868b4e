#include "tls/wallet.h"

#include <charconv>

#include "api/names.h"
#include "kube/secret.h"
#include "tls/secret_store.h"

namespace quorate::tls {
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

net::PemPair PairIn(const Json& secret, const std::string& name) {
  return {.certificate = kube::SecretValue(secret, name + ".crt"),
          .key = kube::SecretValue(secret, name + ".key")};
}

void PutPair(Json& values, const std::string& name, const net::PemPair& pair) {
  values[name + ".crt"] = pair.certificate;
  values[name + ".key"] = pair.key;
}

void Annotate(Json& secret, const char* key, const std::optional<api::Time>& time) {
  if (time) secret["metadata"]["annotations"][key] = api::FormatTime(*time);
}

}  // namespace

Wallet ReadWallet(const Secrets& secrets) {
  Wallet wallet;
  if (secrets.authority) {
    wallet.authority = PairIn(*secrets.authority, "tls");
    const std::string text = kube::Annotation(*secrets.authority, kAnnotationGeneration);
    std::from_chars(text.data(), text.data() + text.size(), wallet.generation);
  }
  if (secrets.members) {
    wallet.trusted = kube::SecretValue(*secrets.members, "ca.crt");
    wallet.since = api::ParseTime(kube::Annotation(*secrets.members, kAnnotationTrustedSince));
    wallet.issued = api::ParseTime(kube::Annotation(*secrets.members, kAnnotationIssued));
    for (const auto& [leaf, name] : kOfMembers) wallet[leaf] = PairIn(*secrets.members, name);
  }
  if (secrets.connection) {
    wallet[Leaf::kApplication] = PairIn(*secrets.connection, "tls");
    // Applications may still have certificates of a CA that no longer signs.
    if (!secrets.members) wallet.trusted = kube::SecretValue(*secrets.connection, "ca.crt");
    // Otherwise applications have to be told again.
    const bool current = kube::SecretValue(*secrets.connection, "ca.crt") == wallet.trusted;
    if (current) wallet.endpoints = kube::SecretValue(*secrets.connection, "endpoints");
  }
  return wallet;
}

Secrets WriteWallet(const api::EtcdCluster& cluster, const Wallet& wallet) {
  const std::string& name = cluster.meta.name;
  Secrets secrets;
  if (!wallet.authority.key.empty()) {
    Json values;
    PutPair(values, "tls", wallet.authority);
    secrets.authority =
        MakeRetainedSecret(cluster, api::AuthoritySecretName(name), std::move(values));
    (*secrets.authority)["metadata"]["annotations"][kAnnotationGeneration] =
        std::to_string(wallet.generation);
  }
  Json members{{"ca.crt", wallet.trusted}};
  for (const auto& [leaf, file] : kOfMembers) PutPair(members, file, wallet[leaf]);
  secrets.members = MakeClusterSecret(cluster, api::MembersSecretName(name), std::move(members));
  Annotate(*secrets.members, kAnnotationTrustedSince, wallet.since);
  Annotate(*secrets.members, kAnnotationIssued, wallet.issued);
  if (wallet.endpoints.empty()) return secrets;
  Json connection{{"ca.crt", wallet.trusted}, {"endpoints", wallet.endpoints}};
  PutPair(connection, "tls", wallet[Leaf::kApplication]);
  secrets.connection =
      MakeClusterSecret(cluster, api::ConnectionSecretName(name), std::move(connection));
  return secrets;
}

}  // namespace quorate::tls
