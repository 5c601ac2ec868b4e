#include "operator/model/backup_tracking.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"
#include "operator/model/defaults_record.h"

namespace quorate::op::model {

using nlohmann::json;

std::string FormatTracking(const std::string& cluster_uid, const BackupTracking& tracking) {
  json stores = json::object();
  for (const auto& [store, answer] : tracking) {
    json& entry = stores[store] = {{"digest", answer.digest}};
    if (answer.time) entry["time"] = api::FormatTime(*answer.time);
    if (!answer.earlier_uids.empty()) entry["earlierUids"] = answer.earlier_uids;
    if (answer.unmanaged > 0) entry["unmanaged"] = answer.unmanaged;
  }
  return DumpJson(json{{"uid", cluster_uid}, {"stores", std::move(stores)}});
}

BackupTracking ParseTracking(const std::string& cluster_uid, const std::string& text) {
  BackupTracking tracking;
  json record = ParseJson(text);
  if (!record.is_object() || StringField(record, "uid") != cluster_uid) return tracking;
  for (const auto& [store, entry] : record["stores"].items()) {
    if (!entry.is_object()) continue;
    StoreTracking& answer = tracking[store];
    answer.digest = StringField(entry, "digest");
    answer.time = api::ParseTime(StringField(entry, "time"));
    for (const json& uid : entry["earlierUids"]) {
      if (uid.is_string()) answer.earlier_uids.insert(uid.get<std::string>());
    }
    if (entry["unmanaged"].is_number_integer())
      answer.unmanaged = entry["unmanaged"].get<std::int64_t>();
  }
  return tracking;
}

BackupTracking TrackingOf(const api::EtcdCluster& cluster) {
  const auto found = cluster.meta.annotations.find(kTrackedBackups);
  if (found == cluster.meta.annotations.end()) return {};
  return ParseTracking(cluster.meta.uid, found->second);
}

std::set<std::string> InheritedUids(const api::EtcdCluster& cluster, const std::string& store,
                                    const std::vector<api::EtcdBackup>& backups) {
  const StoreTracking answer = TrackingOf(cluster)[store];
  return HasBackupSince(answer, store, backups) ? std::set<std::string>() : answer.earlier_uids;
}

bool HasBackupSince(const StoreTracking& answer, const std::string& store,
                    const std::vector<api::EtcdBackup>& backups) {
  return std::ranges::any_of(backups, [&](const api::EtcdBackup& backup) {
    return backup.spec.store_ref.name == store &&
           backup.status.phase == api::BackupPhase::kCompleted &&
           backup.meta.created >= answer.time;
  });
}

bool ProtectsBackups(const api::EtcdCluster& cluster) {
  return cluster.spec.deletion_protection &&
         cluster.spec.deletion.protect_backups.value_or(HasFourthDefaults(cluster));
}

}  // namespace quorate::op::model
