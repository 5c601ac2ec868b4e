#include "operator/controllers/backup/stored_manifests.h"

#include <set>
#include <utility>
#include <vector>

#include "backup/contract/final_manifests.h"
#include "foundation/base/json_text.h"
#include "foundation/base/strings.h"
#include "operator/api/cluster_defaults.h"
#include "operator/api/json.h"
#include "operator/api/reached.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/controllers/listing.h"
#include "operator/kube/find_object.h"
#include "operator/model/account_record.h"
#include "operator/model/defaults_record.h"
#include "operator/model/served_spec.h"

namespace quorate::op::controllers::backup {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr const char* kAnnotationOmitted = "quorate.dev/omitted";
// Linux does not start a program with a variable of 128 KiB.
constexpr std::size_t kManifestsBytesMax = 120'000;

// Removes the variables and the HTTP headers of probes that have a literal value.
void OmitLiterals(Json& json, std::vector<std::string>& omitted) {
  if (!json.is_structured()) return;
  for (const char* name : {"env", "httpHeaders"}) {
    const auto list = json.find(name);
    if (list == json.end() || !list->is_array()) continue;
    std::erase_if(list->get_ref<Json::array_t&>(), [&](const Json& entry) {
      if (entry.contains("value")) omitted.push_back(name + (" " + kube::Text(entry, "/name")));
      return entry.contains("value");
    });
  }
  for (Json& child : json) OmitLiterals(child, omitted);
}

// Annotations are left out: that of `kubectl apply` repeats the spec with its literals.
Json ManifestOf(const kube::Resource& resource, const Json& object) {
  Json manifest = kube::MakeObject(resource, kube::RefOf(object));
  const auto labels = kube::TextMap(object, "/metadata/labels");
  if (!labels.empty()) manifest["metadata"]["labels"] = labels;
  Json& spec = manifest["spec"] = object.value("spec", Json::object());
  std::vector<std::string> omitted;
  OmitLiterals(spec, omitted);
  if (kube::Find(spec, "/encryption/keysFrom/command") != nullptr) {
    spec["encryption"]["keysFrom"].erase("command");
    omitted.emplace_back("encryption.keysFrom.command");
  }
  if (!omitted.empty())
    manifest["metadata"]["annotations"][kAnnotationOmitted] = strings::Join(omitted, ", ");
  return manifest;
}

Json ManifestOfCluster(const api::EtcdCluster& written) {
  api::EtcdCluster cluster = WithApprovedSpec(written);
  api::ClusterSpec& spec = cluster.spec;
  // A new cluster would get the newest defaults, which discard history.
  if (model::DefaultsOf(cluster) != model::Defaults::kSecond) {
    if (!spec.config.auto_compaction) spec.config.auto_compaction.emplace().retention = "0";
    if (!spec.maintenance.no_space) spec.maintenance.no_space = api::Automation::kOff;
  }
  spec.storage.size = api::StorageSizeOf(cluster);
  // The limit of autoGrow must be above the size, and the default quota follows that limit.
  if (spec.storage.auto_grow &&
      spec.storage.auto_grow->limit.Units() <= spec.storage.size.Units()) {
    spec.config.quota_backend = api::Quantity{std::to_string(api::QuotaBytesOf(spec))};
    spec.storage.auto_grow.reset();
  }
  spec.bootstrap.reset();
  // What has stopped this cluster must not stop the next one.
  spec.handover.reset();
  if (spec.replicas == 0) spec.replicas = cluster.status.voters;
  Json manifest = ManifestOf(resources::kEtcdClusters, api::ToJson(cluster));
  if (const auto record = model::AccountRecordOf(cluster); record.has_deletions()) {
    manifest["metadata"]["annotations"][model::kAnnotationAccounts] =
        model::FormatAccountRecord({record.deleted_users, record.deleted_roles});
  }
  return manifest;
}

void AddStoreNames(const Json& object, std::set<std::string>& names) {
  for (const char* ref : {"storeRef", "copyStoreRef", "archive/storeRef", "archive/copyStoreRef",
                          "update/backupStoreRef", "deletion/backupStoreRef"}) {
    std::string name = kube::Text(object, std::string("/spec/") + ref + "/name");
    if (!name.empty()) names.insert(std::move(name));
  }
}

}  // namespace

api::EtcdCluster WithApprovedSpec(api::EtcdCluster cluster) {
  const api::UpdateStatus& update = cluster.status.update;
  const bool may_need_approval = cluster.status.observed_generation != cluster.meta.generation &&
                                 cluster.spec.update.policy != api::Automation::kAuto;
  if (update.awaited_approval.empty() && update.failed.empty() && !may_need_approval)
    return cluster;
  return model::WithServedSpec(std::move(cluster));
}

Json StoredSpecOf(const api::EtcdCluster& cluster) {
  return ManifestOfCluster(cluster)["spec"];
}

Result<StoredManifests> MakeStoredManifests(kube::Reader& cached, const api::EtcdCluster& cluster,
                                            const api::BackupSpec& destination) {
  const std::string& ns = cluster.meta.namespace_name;
  std::vector<Json> items;  // the most important first
  items.push_back(ManifestOfCluster(cluster));
  for (const auto& object : TRY(cached.List(resources::kEtcdBackupSchedules, ns, ""))) {
    const auto schedule = api::FromJson<api::EtcdBackupSchedule>(*object);
    if (!schedule.ok() || !backup_plan::Selects(schedule->spec, cluster)) continue;
    items.push_back(ManifestOf(resources::kEtcdBackupSchedules, *object));
  }
  std::set<std::string> stores = {destination.store_ref.name};
  if (destination.copy_store_ref) stores.insert(destination.copy_store_ref->name);
  for (const Json& item : items) AddStoreNames(item, stores);
  for (const std::string& name : stores) {
    const auto store = TRY(kube::FindObject(cached, resources::kEtcdBackupStores, {ns, name}));
    if (store) items.push_back(ManifestOf(resources::kEtcdBackupStores, *store));
  }
  for (const kube::Resource& resource : {resources::kEtcdRoles, resources::kEtcdUsers}) {
    for (const auto& object :
         TRY(cached.ListByField(resource, ns, kClusterRefField, cluster.meta.name))) {
      const auto deleted = api::ParseTime(kube::Text(*object, "/metadata/deletionTimestamp"));
      const bool goes_with_cluster = cluster.meta.deleted && deleted >= cluster.meta.deleted;
      if (!deleted || goes_with_cluster) items.push_back(ManifestOf(resource, *object));
    }
  }
  Json list{{"apiVersion", "v1"}, {"kind", "List"}, {"items", Json::array()}};
  if (cluster.meta.deleted) list[backup_contract::kFinalManifestsField] = true;
  std::size_t bytes = 0;
  for (Json& item : items) {
    bytes += DumpJson(item).size() + 1;
    if (bytes <= kManifestsBytesMax) list["items"].push_back(std::move(item));
  }
  return StoredManifests{DumpJson(list), items.size() - list["items"].size()};
}

}  // namespace quorate::op::controllers::backup
