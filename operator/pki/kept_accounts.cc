#include "operator/pki/kept_accounts.h"

#include "foundation/base/json_text.h"
#include "operator/api/cluster_identity.h"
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

std::map<std::string, KeptPassword> ParseKeptPasswords(const Json& json) {
  std::map<std::string, KeptPassword> passwords;
  for (const auto& [user, entry] : json.items()) {
    const auto generated = api::ParseTime(kube::Text(entry, "/generated"));
    if (!generated) continue;
    passwords[user] = {kube::Text(entry, "/password"), *generated,
                       api::ParseTime(kube::Text(entry, "/expires"))};
  }
  return passwords;
}

Json FormatKeptPasswords(const std::map<std::string, KeptPassword>& passwords) {
  Json json = Json::object();
  for (const auto& [user, one] : passwords) {
    Json& entry = json[user];
    entry = {{"password", one.password}, {"generated", api::FormatTime(one.generated)}};
    if (one.expires) entry["expires"] = api::FormatTime(*one.expires);
  }
  return json;
}

// Skips what it cannot read.
KeptAccounts ParseKeptAccounts(const std::optional<Json>& secret, const api::EtcdCluster& cluster) {
  KeptAccounts kept;
  if (!secret || !IsMadeFor(*secret, cluster)) return kept;
  Json json = ParseJson(kube::SecretValue(*secret, kAccountsKey));
  if (!json.is_object()) return kept;
  kept.passwords = ParseKeptPasswords(json["passwords"]);
  kept.revoked = ParseKeptPasswords(json["revoked"]);
  for (const auto& [account, text] : kube::TextMap(json, "/deletions")) {
    if (const auto time = api::ParseTime(text)) kept.deletions[account] = *time;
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
  json["passwords"] = FormatKeptPasswords(kept.passwords);
  json["revoked"] = FormatKeptPasswords(kept.revoked);
  for (const auto& [account, time] : kept.deletions)
    json["deletions"][account] = api::FormatTime(time);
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

void ReinstatePasswords(KeptAccounts& kept, api::Time now, api::Time expires) {
  for (const auto& [user, one] : kept.revoked) {
    if (one.expires >= now) kept.passwords.insert({user, {one.password, one.generated, expires}});
  }
  kept.revoked.clear();
}

Status KeepPasswordsWithData(kube::Client& live, const api::EtcdCluster& cluster) {
  if (!cluster.meta.deleted) return {};
  const api::Time deleted = *cluster.meta.deleted;
  Status stored = EditKeptAccounts(live, cluster, [&](KeptAccounts& kept) {
    ReinstatePasswords(kept, deleted, deleted);
    // The next cluster lets the password of a noted user expire, unless the user is declared again.
    for (auto& [user, one] : kept.passwords) {
      if (!one.expires || *one.expires < deleted) continue;
      one.expires.reset();
      kept.users_to_remove.insert(user);
      kept.removals_of = api::IdentityOf(cluster);
    }
  });
  if (stored.ok()) return {};
  const kube::Reason reason = kube::ReasonOf(stored.error());
  if (reason == kube::Reason::kForbidden || reason == kube::Reason::kInvalid) return {};
  return stored;
}

}  // namespace quorate::op::pki
