#include "operator/controllers/auth/deleted_accounts.h"

#include <algorithm>
#include <vector>

#include "operator/api/json.h"

namespace quorate::op::controllers::auth {
namespace {

using access::AccountKind;

std::vector<std::string>& DeletedNames(model::AccountRecord& record, AccountKind kind) {
  return kind == AccountKind::kUser ? record.deleted_users : record.deleted_roles;
}

}  // namespace

Status WriteAccountRecord(kube::Client& live, const api::EtcdCluster& cluster,
                          const model::AccountRecord& record) {
  const std::string text = model::FormatAccountRecord(record);
  const auto found = cluster.meta.annotations.find(model::kAnnotationAccounts);
  const bool is_written =
      found != cluster.meta.annotations.end()
          ? found->second == text
          : record == model::AccountRecord{} && cluster.status.backup.accounts.empty();
  if (is_written) return {};
  kube::Json patch;
  patch["metadata"]["resourceVersion"] = cluster.meta.resource_version;
  patch["metadata"]["annotations"][model::kAnnotationAccounts] = text;
  TRY(live.Patch(kube::resources::kEtcdClusters, {cluster.meta.namespace_name, cluster.meta.name},
                 kube::PatchType::kMerge, patch, {}));
  return {};
}

Status RecordDeletion(kube::Client& live, const kube::ObjectRef& cluster, AccountKind kind,
                      const std::string& name, api::Time now) {
  const kube::Json object = TRY(live.Get(kube::resources::kEtcdClusters, cluster));
  const auto current = TRY(api::FromJson<api::EtcdCluster>(object));
  model::AccountRecord record = model::AccountRecordOf(current);
  if (!record.has_deletions()) record.data = model::DataIdOf(current);
  std::erase(DeletedNames(record, kind), name);
  DeletedNames(record, kind).push_back(name);
  record.changed = now;
  return WriteAccountRecord(live, current, record);
}

Status ForgetDeletion(kube::Client& live, const api::EtcdCluster& cluster, AccountKind kind,
                      const std::string& name) {
  model::AccountRecord record = model::AccountRecordOf(cluster);
  if (std::erase(DeletedNames(record, kind), name) == 0) return {};
  return WriteAccountRecord(live, cluster, record);
}

Result<model::AccountRecord> ReviewAccounts(const api::EtcdCluster& cluster,
                                            access::Accounts& accounts, bool switched,
                                            api::Time now) {
  model::AccountRecord record = model::AccountRecordOf(cluster);
  const bool is_new_data = record.data != model::DataIdOf(cluster);
  for (const AccountKind kind : {AccountKind::kUser, AccountKind::kRole}) {
    std::vector<std::string>& deleted = DeletedNames(record, kind);
    if (deleted.empty()) continue;
    for (const std::string& name : TRY(accounts.List(kind))) {
      if (std::ranges::find(deleted, name) == deleted.end()) continue;
      if (!is_new_data || name == access::kRoot) {
        std::erase(deleted, name);  // somebody has created it again, so it is not ours to delete
        continue;
      }
      TRY(accounts.Remove(kind, name));
      record.changed = now;
    }
  }
  // While authentication is off, the version also changes whenever the operator checks a password.
  std::string version;
  if (cluster.spec.auth.enabled) version = TRY(accounts.Version());
  if (switched || (!is_new_data && !record.version.empty() && record.version != version))
    record.changed = now;
  record.version = version;
  if (record != model::AccountRecord{}) record.data = model::DataIdOf(cluster);
  return record;
}

}  // namespace quorate::op::controllers::auth
