#include "operator/controllers/backup/restorable_facts.h"

#include <algorithm>
#include <chrono>

#include "backup/contract/contract.h"
#include "operator/api/etcd_restore.h"
#include "operator/controllers/backup/cluster_schedules.h"
#include "operator/controllers/backup/store_keys.h"
#include "operator/controllers/fleet_membership.h"
#include "operator/controllers/listing.h"
#include "operator/kube/find_object.h"
#include "operator/model/abandoned_backups.h"
#include "operator/model/restore_target.h"

namespace quorate::op::controllers::backup {
namespace {

namespace resources = kube::resources;

constexpr api::Duration kRenewAfterDefault = std::chrono::hours(24);
constexpr api::Duration kRenewAfterMin = std::chrono::minutes(1);

Status AddRenewalFacts(kube::Reader& cached, const api::EtcdBackup& backup,
                       backup_plan::RestorableFacts& facts) {
  // Backups of earlier releases are left out, or an upgrade would test all clusters at once.
  if (!backup.status.stored_with || backup.spec.verify != api::VerifyMode::kRestore) return {};
  const std::string& ns = backup.meta.namespace_name;
  const auto object =
      TRY(kube::FindObject(cached, resources::kEtcdClusters, {ns, backup.spec.cluster_ref.name}));
  if (!object || kube::Text(*object, "/status/backup/lastVerifiedName") != backup.meta.name)
    return {};
  const api::EtcdCluster cluster = TRY(ReadCluster(cached, *object));
  const auto& archive = cluster.spec.archive;
  // An older quoratectl refuses --newest.
  facts.with_archive = archive && archive->store_ref == backup.spec.store_ref &&
                       model::UsesResolver(cluster.spec, {});
  for (const auto& schedule : TRY(ListSchedulesOf(cached, cluster))) {
    const auto& wanted = schedule.spec.verification;
    if (!wanted || wanted->mode != api::VerifyMode::kRestore || schedule.spec.suspend) continue;
    const api::Duration after = wanted->renew_after.value_or(kRenewAfterDefault);
    if (after.count() == 0) continue;
    facts.renew_after =
        std::max(kRenewAfterMin, std::min(after, facts.renew_after.value_or(after)));
  }
  return {};
}

}  // namespace

Result<backup_plan::RestorableFacts> ReadRestorableFacts(kube::Reader& cached,
                                                         const api::EtcdBackup& backup) {
  backup_plan::RestorableFacts facts;
  const std::string& ns = backup.meta.namespace_name;
  const auto object =
      TRY(kube::FindObject(cached, resources::kEtcdBackupStores, {ns, backup.spec.store_ref.name}));
  if (object) {
    const auto store = TRY(api::FromJson<api::EtcdBackupStore>(*object));
    facts.settings = SettingsOf(store);
    facts.store = store;
  }
  for (const auto& restore : TRY(ListObjects<api::EtcdRestore>(cached, resources::kEtcdRestores, ns,
                                                               HasFailedForDamage))) {
    const auto& tested = restore.status.test_restore;
    const auto& source = restore.spec.source;
    const std::optional<api::Time>& failed = restore.status.completion_time;
    const bool names_it = (tested && tested->path == backup.status.location) ||
                          (source && model::IsSource(backup, *source));
    if (names_it && failed >= backup.status.start_time)
      facts.damaged = std::max(facts.damaged, failed);
    if (restore.spec.cluster_ref == backup.spec.cluster_ref)
      facts.cluster_damaged = std::max(facts.cluster_damaged, failed);
  }
  TRY(AddRenewalFacts(cached, backup, facts));
  return facts;
}

bool HasFailedForDamage(const kube::Json& restore) {
  const kube::Json* conditions = kube::Find(restore, "/status/conditions");
  return conditions != nullptr && kube::Text(restore, "/status/phase") == "Failed" &&
         std::ranges::any_of(*conditions, [](const kube::Json& condition) {
           return kube::Text(condition, "/reason") == backup_contract::kReasonBackupDamaged;
         });
}

}  // namespace quorate::op::controllers::backup
