#include "operator/controllers/auth/account_removal.h"

#include <chrono>
#include <set>

#include "foundation/base/log.h"
#include "operator/api/names.h"
#include "operator/controllers/auth/deleted_accounts.h"
#include "operator/controllers/final_backup.h"
#include "operator/controllers/listing.h"
#include "operator/kube/find_object.h"
#include "operator/model/encryption.h"
#include "operator/pki/kept_accounts.h"

namespace quorate::op::controllers::auth {
namespace {

using access::AccountKind;
using Hindrance = std::optional<std::string>;
namespace resources = kube::resources;

// GitOps may apply the users only once their cluster is Ready.
constexpr std::chrono::hours kLateUserGrace{1};

std::set<std::string>& NamesToRemove(pki::KeptAccounts& kept, AccountKind kind) {
  return kind == AccountKind::kUser ? kept.users_to_remove : kept.roles_to_remove;
}

// A refusal does not hold up the deletion, which may be that of the whole namespace.
Status NoteForNextCluster(kube::Client& live, const kube::ObjectRef& ref, AccountKind kind,
                          const std::string& name) {
  auto claims = TRY(live.List(resources::kPersistentVolumeClaims, ref.ns,
                              std::string(api::kLabelCluster) + "=" + ref.name));
  std::erase_if(claims, [](const kube::ObjectPtr& claim) { return kube::IsDeleting(*claim); });
  if (claims.empty()) return {};
  api::EtcdCluster deleted;
  deleted.meta.namespace_name = ref.ns;
  deleted.meta.name = ref.name;
  deleted.meta.uid = kube::Label(*claims.front(), api::kLabelClusterUid);
  Status noted = pki::EditKeptAccounts(
      live, deleted, [&](pki::KeptAccounts& kept) { NamesToRemove(kept, kind).insert(name); });
  if (noted.ok()) return noted;
  const kube::Reason reason = kube::ReasonOf(noted.error());
  if (reason != kube::Reason::kForbidden && reason != kube::Reason::kInvalid &&
      reason != kube::Reason::kNamespaceTerminating)
    return noted;
  log::Warn(
      "a deleted account stays in the retained volumes",
      {{"cluster", kube::ToString(ref)}, {"account", name}, {"error", noted.error().message}});
  return {};
}

Result<Hindrance> RemoveNow(const MemberAccess& members, const api::EtcdCluster& cluster,
                            AccountKind kind, const std::string& name) {
  const AdminConnection admin = TRY(members.ConnectIfAvailable(cluster));
  if (!admin.etcd) return Hindrance(admin.obstacle.message);
  const Status removed = access::Accounts(*admin.etcd).Remove(kind, name);
  return removed.ok() ? Hindrance() : removed.error().message;
}

Result<std::set<std::string>> DeclaredNames(kube::Client& live, const api::EtcdCluster& cluster,
                                            AccountKind kind) {
  const kube::Resource& resource =
      kind == AccountKind::kUser ? resources::kEtcdUsers : resources::kEtcdRoles;
  std::set<std::string> names;
  for (const auto& object : TRY(live.ListByField(resource, cluster.meta.namespace_name,
                                                 kClusterRefField, cluster.meta.name))) {
    const std::string name = kube::Text(*object, "/spec/name");
    if (!kube::IsDeleting(*object)) names.insert(name.empty() ? kube::Name(*object) : name);
  }
  return names;
}

Status FinishRemoval(kube::Client& live, const api::EtcdCluster& cluster,
                     access::Accounts& accounts, AccountKind kind, const std::string& name,
                     api::Time now) {
  const bool stays =
      name == access::kRoot || TRY(DeclaredNames(live, cluster, kind)).contains(name);
  if (!stays) {
    TRY(accounts.Remove(kind, name));
    TRY(RecordDeletion(live, {cluster.meta.namespace_name, cluster.meta.name}, kind, name, now));
  }
  return pki::EditKeptAccounts(live, cluster, [&](pki::KeptAccounts& kept) {
    NamesToRemove(kept, kind).erase(name);
    if (!stays && kind == AccountKind::kUser && kept.passwords.contains(name))
      kept.passwords[name].expires = now + kLateUserGrace;
  });
}

}  // namespace

Result<Hindrance> RemoveAccount(kube::Client& live, const MemberAccess& members,
                                const kube::ObjectRef& cluster, AccountKind kind,
                                const std::string& name, api::Time now) {
  // Helm has deleted the cluster a moment ago, which the cache may not show yet.
  const auto object = TRY(kube::FindObject(live, resources::kEtcdClusters, cluster));
  const auto found = TRY(members.FindCluster(cluster.ns, cluster.name));
  if (!found || !object || kube::IsDeleting(*object)) {
    for (const char* field : kFinalBackupStoreFields) {
      // That backup stores the account's manifest.
      if (object && !kube::Text(*object, field).empty())
        return Hindrance("its cluster serves until the final backup is complete");
    }
    TRY(NoteForNextCluster(live, cluster, kind, name));
    return Hindrance();
  }
  if (!model::UsesTls(*found)) return Hindrance();
  const bool hibernates = found->spec.replicas == 0 && found->status.replicas == 0;
  if (!hibernates) {
    if (Hindrance hindrance = TRY(RemoveNow(members, *found, kind, name))) return hindrance;
    TRY(RecordDeletion(live, cluster, kind, name, now));
  }
  TRY(pki::EditKeptAccounts(live, *found, [&](pki::KeptAccounts& kept) {
    if (kind == AccountKind::kUser) kept.passwords.erase(name);
    if (hibernates) NamesToRemove(kept, kind).insert(name);
  }));
  return Hindrance();
}

Status FinishRemovals(kube::Client& live, const api::EtcdCluster& cluster,
                      access::Accounts& accounts, api::Time now) {
  pki::KeptAccounts noted;
  TRY(pki::EditKeptAccounts(live, cluster, [&](pki::KeptAccounts& kept) {
    std::erase_if(kept.passwords,
                  [&](const auto& one) { return one.second.expires.value_or(now) < now; });
    noted = kept;
  }));
  for (const AccountKind kind : {AccountKind::kUser, AccountKind::kRole}) {
    for (const std::string& name : NamesToRemove(noted, kind))
      TRY(FinishRemoval(live, cluster, accounts, kind, name, now));
  }
  return {};
}

}  // namespace quorate::op::controllers::auth
