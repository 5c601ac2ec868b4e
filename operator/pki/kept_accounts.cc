#include "operator/pki/kept_accounts.h"

#include "foundation/base/json_text.h"
#include "operator/kube/find_object.h"
#include "operator/kube/secret.h"
#include "operator/pki/secret_store.h"

namespace quorate::op::pki {
namespace {

using kube::Json;

constexpr const char* kAccountsKey = "accounts.v1.json";

Result<std::optional<Json>> FindAccountsSecret(kube::Reader& reader,
                                               const api::EtcdCluster& cluster) {
  return kube::FindObject(reader, kube::resources::kSecrets,
                          {cluster.meta.namespace_name, AccountsSecretName(cluster.meta.name)});
}

// Skips what it cannot read.
KeptAccounts ParseKeptAccounts(const std::optional<Json>& secret, const api::EtcdCluster& cluster) {
  KeptAccounts kept;
  if (!secret || !IsMadeFor(*secret, cluster)) return kept;
  Json json = ParseJson(kube::SecretValue(*secret, kAccountsKey));
  if (!json.is_object()) return kept;
  for (const auto& [user, entry] : json["passwords"].items()) {
    const auto generated = api::ParseTime(kube::Text(entry, "/generated"));
    if (!generated) continue;
    kept.passwords[user] = {kube::Text(entry, "/password"), *generated,
                            api::ParseTime(kube::Text(entry, "/expires"))};
  }
  for (const Json& name : json["usersToRemove"]) {
    if (name.is_string()) kept.users_to_remove.insert(name.get<std::string>());
  }
  for (const Json& name : json["rolesToRemove"]) {
    if (name.is_string()) kept.roles_to_remove.insert(name.get<std::string>());
  }
  kept.removals_of = kube::Text(json, "/removalsOf");
  return kept;
}

std::string FormatKeptAccounts(const KeptAccounts& kept) {
  Json json = {{"usersToRemove", kept.users_to_remove},
               {"rolesToRemove", kept.roles_to_remove},
               {"removalsOf", kept.removals_of}};
  for (const auto& [user, one] : kept.passwords) {
    Json& entry = json["passwords"][user];
    entry = {{"password", one.password}, {"generated", api::FormatTime(one.generated)}};
    if (one.expires) entry["expires"] = api::FormatTime(*one.expires);
  }
  return DumpJson(json);
}

}  // namespace

std::string AccountsSecretName(const std::string& cluster) {
  return cluster + "-kept-accounts";
}

Result<KeptAccounts> ReadKeptAccounts(kube::Reader& reader, const api::EtcdCluster& cluster) {
  return ParseKeptAccounts(TRY(FindAccountsSecret(reader, cluster)), cluster);
}

Status EditKeptAccounts(kube::Client& live, const api::EtcdCluster& cluster,
                        const std::function<void(KeptAccounts&)>& edit) {
  constexpr int kAttemptsMax = 5;
  const std::string name = AccountsSecretName(cluster.meta.name);
  for (int attempt = 1;; ++attempt) {
    const auto secret = TRY(FindAccountsSecret(live, cluster));
    const KeptAccounts before = ParseKeptAccounts(secret, cluster);
    KeptAccounts after = before;
    edit(after);
    if (after == before) return {};
    if (secret && !IsMadeFor(*secret, cluster)) {
      return Error{Code::kPermissionDenied,
                   "Secret " + name + " exists and does not belong to this cluster; rename it"};
    }
    Status stored =
        StoreSecret(live, secret,
                    MakeRetainedSecret(cluster, name, {{kAccountsKey, FormatKeptAccounts(after)}}));
    const bool lost_race =
        !stored.ok() && (kube::IsConflict(stored.error()) || kube::IsAlreadyExists(stored.error()));
    if (!lost_race || attempt == kAttemptsMax) return stored;
  }
}

}  // namespace quorate::op::pki
