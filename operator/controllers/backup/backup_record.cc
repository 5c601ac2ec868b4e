#include "operator/controllers/backup/backup_record.h"

#include <utility>

#include "foundation/base/json_text.h"
#include "operator/api/json.h"
#include "operator/api/names.h"
#include "operator/api/truncated_name.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/store_keys.h"
#include "operator/controllers/kstatus.h"
#include "operator/controllers/outcome_record.h"
#include "operator/kube/find_object.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {
namespace {

std::string LabelOf(const api::EtcdBackup& backup, std::string_view label) {
  const auto found = backup.meta.labels.find(std::string(label));
  return found == backup.meta.labels.end() ? "" : found->second;
}

bool KeepsItsName(const api::EtcdBackup& record) {
  return !record.meta.annotations.contains(kAnnotationEarlierCluster) &&
         (model::IsBaseBackup(record) || !LabelOf(record, api::kLabelSchedule).empty());
}

std::string NameWithSuffix(const api::EtcdBackup& record) {
  const std::string suffix = "-" + api::ShortHash(record.status.location);
  if (record.meta.name.ends_with(suffix)) return record.meta.name;
  std::string head = record.meta.name.substr(0, api::kBackupNameBytesMax - suffix.size());
  while (head.ends_with('.')) head.pop_back();  // no part of a name begins with a hyphen
  return head + suffix;
}

api::BackupStatus StatusOf(const backup_contract::UntrackedBackup& found,
                           const api::EtcdBackupStore& store) {
  const std::string folder = found.location.substr(0, found.location.rfind('/'));
  api::BackupStatus status;
  status.phase = api::BackupPhase::kCompleted;
  status.reason = "Completed";
  status.start_time = status.completion_time = api::ParseTime(found.created);
  status.cluster_id = found.cluster_id;
  status.cluster_uid = folder.substr(folder.rfind('/') + 1);
  status.revision = found.revision;
  status.size_bytes = found.size_bytes;
  status.stored_bytes = found.stored_bytes;
  status.location = found.location;
  status.timeline = found.timeline;
  api::StoreSettings& settings = status.stored_with.emplace(SettingsOf(store));
  if (settings.key != found.key) settings = {settings.address, found.key};
  status::Conditions conditions({}, 0, status.completion_time.value_or(api::Time()));
  conditions.Set("Complete", true, status.reason, "");
  status.conditions = conditions.Take();
  return status;
}

}  // namespace

std::string LocationOf(const kube::Json& backup) {
  if (!AwaitsOutcome(backup)) return kube::Text(backup, "/status/location");
  return kube::Text(ParseJson(kube::Annotation(backup, kAnnotationOutcome)), "/status/location");
}

backup_contract::BackupOwner OwnerOf(const api::EtcdBackup& backup) {
  return {backup.meta.name,
          LabelOf(backup, api::kLabelSchedule),
          backup.spec.copy_store_ref.value_or(api::LocalRef()).name,
          model::IsBaseBackup(backup),
          backup.spec.deletion_policy == api::Reclaim::kDelete,
          backup.meta.annotations.contains(kAnnotationForAccounts)};
}

api::EtcdBackup MakeRecord(const backup_contract::UntrackedBackup& found,
                           const api::EtcdCluster& cluster, const api::EtcdBackupStore& store,
                           const std::optional<api::LocalRef>& second_store) {
  const backup_contract::BackupOwner& owner = found.owner;
  api::EtcdBackup record;
  record.meta.name = owner.name;
  record.meta.namespace_name = cluster.meta.namespace_name;
  api::Labels& labels = record.meta.labels;
  labels[std::string(api::kLabelManagedBy)] = api::kManagedBy;
  labels[std::string(owner.is_base ? model::kLabelBaseBackup : api::kLabelCluster)] =
      cluster.meta.name;
  if (!owner.schedule.empty()) labels[std::string(api::kLabelSchedule)] = owner.schedule;
  if (owner.is_for_accounts) record.meta.annotations[kAnnotationForAccounts] = "true";
  record.spec.cluster_ref.name = cluster.meta.name;
  record.spec.store_ref.name = store.meta.name;
  // A store that the user has left must not get a copy that it lacks.
  if (second_store && second_store->name == owner.copy_store)
    record.spec.copy_store_ref = second_store;
  record.status = StatusOf(found, store);
  if (owner.deletes) {
    record.spec.deletion_policy = api::Reclaim::kDelete;
    record.meta.annotations[kAnnotationStoredPolicy] = "Delete";
  }
  if (record.status.cluster_uid != cluster.meta.uid)
    record.meta.annotations[kAnnotationEarlierCluster] = "true";
  return record;
}

// With the labels of a GitOps tool, the record would be pruned again.
api::EtcdBackup MakeRecord(const api::EtcdBackup& deleted) {
  api::EtcdBackup record;
  record.meta.name = deleted.meta.name;
  record.meta.namespace_name = deleted.meta.namespace_name;
  record.meta.labels = deleted.meta.labels;
  record.meta.annotations = deleted.meta.annotations;
  for (api::Labels* map : {&record.meta.labels, &record.meta.annotations})
    std::erase_if(*map, [](auto& one) { return !one.first.starts_with(api::kAnnotationPrefix); });
  record.meta.labels[std::string(api::kLabelManagedBy)] = api::kManagedBy;
  record.spec = deleted.spec;
  record.status = deleted.status;
  return record;
}

Result<std::optional<std::string>> CreateRecord(kube::Client& live, api::EtcdBackup record) {
  const kube::Resource& resource = kube::resources::kEtcdBackups;
  const auto holder =
      TRY(kube::FindObject(live, resource, {record.meta.namespace_name, record.meta.name}));
  if (holder) {
    if (LocationOf(*holder) == record.status.location) return std::optional(record.meta.name);
    if (kube::Text(*holder, "/status/phase") == "Running") return std::optional<std::string>();
  }
  if (holder || !KeepsItsName(record)) record.meta.name = NameWithSuffix(record);
  // So that a change to Retain reaches the store even if the object is deleted at once.
  if (record.spec.deletion_policy == api::Reclaim::kDelete)
    record.meta.finalizers = {std::string(api::kBackupFinalizer)};
  SetKstatus(record);
  const auto created = live.Create(resource, WithOutcome(api::ToJson(record)));
  if (!created.ok() && !kube::IsAlreadyExists(created.error())) return created.error();
  return std::optional(record.meta.name);
}

}  // namespace quorate::op::controllers::backup
