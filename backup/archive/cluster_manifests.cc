#include "backup/archive/cluster_manifests.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <set>

#include "backup/contract/failure.h"
#include "backup/contract/final_manifests.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/timeline.h"
#include "backup/snapshot/write_once.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::archive {
namespace {

std::string KeyOfManifests(const std::string& folder, snapshot::ArchiveTime time) {
  return snapshot::PrefixOf(folder) + snapshot::kManifestsFolder + "/" + snapshot::TimeText(time) +
         ".json";
}

Result<std::set<snapshot::ArchiveTime>> ListVersions(objectstore::ObjectStore& store,
                                                     const std::string& folder) {
  std::set<snapshot::ArchiveTime> versions;
  for (const auto& object :
       TRY(store.List(snapshot::PrefixOf(folder) + snapshot::kManifestsFolder + "/"))) {
    const std::string_view name = snapshot::NameIn(object.key);
    const auto number = snapshot::ReadNumbers(name.substr(0, name.find('.')), 1);
    if (!number) continue;
    const snapshot::ArchiveTime time = snapshot::TimeOfNumber(number->front());
    if (object.key == KeyOfManifests(folder, time)) versions.insert(time);
  }
  return versions;
}

Result<std::string> ReadVersion(objectstore::ObjectStore& store, const std::string& folder,
                                snapshot::ArchiveTime version, const FindKey& find_key,
                                bool sealed_only) {
  const std::string key = KeyOfManifests(folder, version);
  const std::string object = TRY(objectstore::Get(store, key, snapshot::kRecordBytesMax));
  auto json = OpenSegment(object, KeyOfManifests("", version), find_key);
  if (!json.ok()) return Annotate(json.error(), store.AddressOf(key));
  if (!CheckNesting(*json).ok() || !ParseJson(*json).is_object())
    return failure::Damaged(store.AddressOf(key) + " is not a JSON object");
  if (sealed_only && *json == object) return codec::NotEncrypted(store.AddressOf(key));
  return json;
}

std::string KeepSchedules(const std::string& json, const std::string& previous) {
  nlohmann::json list = ParseJson(json);
  if (!list.contains(backup_contract::kFinalManifestsField) || !list["items"].is_array())
    return json;
  const auto is_schedule = [](const nlohmann::json& item) {
    return StringField(item, "kind") == "EtcdBackupSchedule";
  };
  if (std::ranges::any_of(list["items"], is_schedule)) return json;
  for (const nlohmann::json& item : ParseJson(previous).value("items", nlohmann::json())) {
    if (is_schedule(item)) list["items"].push_back(item);
  }
  return DumpJson(list);
}

}  // namespace

Status StoreManifests(objectstore::ObjectStore& store, const std::string& folder,
                      const std::string& json, const std::optional<codec::SealKey>& key,
                      snapshot::ArchiveTime now) {
  if (json.empty()) return {};
  std::string content = json;
  // The credentials may allow nothing but writing.
  if (const auto versions = ListVersions(store, folder); versions.ok() && !versions->empty()) {
    FindKey find_key;
    if (key) find_key = [own = *key](const std::string&, std::string_view) { return own; };
    const auto stored = ReadVersion(store, folder, *versions->rbegin(), find_key, key.has_value());
    if (stored.ok()) content = KeepSchedules(json, *stored);
    if (stored.ok() && *stored == content) return {};
    now = std::max(now, *versions->rbegin() + std::chrono::milliseconds(1));
  }
  return snapshot::PutOnce(store, KeyOfManifests(folder, now),
                           SealSegment(content, KeyOfManifests("", now), key));
}

Result<std::optional<ManifestsVersion>> ReadManifests(objectstore::ObjectStore& store,
                                                      const std::vector<std::string>& folders,
                                                      snapshot::ArchiveTime time,
                                                      const FindKey& find_key, bool sealed_only) {
  for (const std::string& folder : folders) {
    const auto versions = TRY(ListVersions(store, folder));
    if (versions.empty()) continue;
    auto version = versions.upper_bound(time);
    if (version != versions.begin()) --version;
    std::string json = TRY(ReadVersion(store, folder, *version, find_key, sealed_only));
    return std::optional(ManifestsVersion{folder, *version, std::move(json)});
  }
  return std::optional<ManifestsVersion>();
}

Result<NewestManifests> ReadNewestManifests(objectstore::ObjectStore& store,
                                            const std::string& folder, const FindKey& find_key,
                                            bool sealed_only) {
  const auto versions = ListVersions(store, folder);
  if (!versions.ok() && failure::IsTransient(versions.error())) return versions.error();
  if (!versions.ok()) return NewestManifests{.obstacle = versions.error()};
  NewestManifests newest;
  for (auto version = versions->rbegin(); version != versions->rend() && !newest.json; ++version) {
    const auto json = ReadVersion(store, folder, *version, find_key, sealed_only);
    if (json.ok()) {
      newest.json = *json;
    } else if (failure::IsTransient(json.error())) {
      return json.error();
    } else if (!newest.obstacle) {
      newest.obstacle = json.error();
    }
  }
  return newest;
}

Status DeleteManifests(objectstore::ObjectStore& store, const std::string& folder) {
  for (const snapshot::ArchiveTime version : TRY(ListVersions(store, folder)))
    TRY(store.Delete(KeyOfManifests(folder, version)));
  return {};
}

}  // namespace quorate::backup::archive
