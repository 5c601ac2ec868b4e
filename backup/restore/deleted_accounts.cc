#include "backup/restore/deleted_accounts.h"

#include <nlohmann/json.hpp>
#include <set>

#include "backup/archive/cluster_manifests.h"
#include "backup/contract/failure.h"
#include "backup/snapshot/object_names.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_nesting.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::restore {
namespace {

// Null if `object` is not an object with this field.
nlohmann::json FieldOrNull(const nlohmann::json& object, const char* name) {
  return object.contains(name) ? object.at(name) : nlohmann::json();
}

// Returns false if the text is not an account record.
bool AddAccountRecord(const std::string& text, offline::AccountNames& accounts) {
  if (!CheckNesting(text).ok()) return false;
  const nlohmann::json record = ParseJson(text);
  const auto add = [&](const char* field, auto& names) {
    for (const nlohmann::json& name : FieldOrNull(record, field)) {
      if (name.is_string() && name != "root") names.insert(name.get<std::string>());
    }
  };
  add(backup_contract::kDeletedUsersField, accounts.users);
  add(backup_contract::kDeletedRolesField, accounts.roles);
  return record.is_object();
}

// Each re-creation of a cluster has its own folder and its own record. One that ended before the
// backup does not count: if the backup has one of its names, that account was created again.
std::set<std::string> FoldersSince(const Source& source,
                                   const std::vector<snapshot::Entry>& related) {
  std::set<std::string> folders;
  if (!source.entry.plain) folders.insert(snapshot::FolderAbove(source.entry.location));
  for (const snapshot::Entry& entry : related) {
    if (source.entry.plain ||
        snapshot::TimeInName(entry.location) >= snapshot::TimeInName(source.entry.location))
      folders.insert(snapshot::FolderAbove(entry.location));
  }
  return folders;
}

}  // namespace

Result<DeletedAccounts> FindDeletedAccounts(objectstore::ObjectStore& store, const Source& source,
                                            const std::vector<snapshot::Entry>& related,
                                            const codec::Keys& keys, const std::string& record) {
  DeletedAccounts deleted;
  if (!AddAccountRecord(record, deleted.names)) {
    return failure::BadArguments(std::string(backup_contract::kDeletedAccountsVariable) +
                                 " must be a JSON object, such as {}");
  }
  const archive::FindKey find_key = [&](const std::string& name, std::string_view id) {
    return keys.Find(name, id);
  };
  for (const std::string& folder : FoldersSince(source, related)) {
    const auto manifests =
        TRY(archive::ReadNewestManifests(store, folder, find_key, keys.sealed_only()));
    if (manifests.obstacle) deleted.obstacles.push_back(*manifests.obstacle);
    if (!manifests.json) continue;
    for (const nlohmann::json& item : FieldOrNull(ParseJson(*manifests.json), "items")) {
      const nlohmann::json annotations = FieldOrNull(FieldOrNull(item, "metadata"), "annotations");
      const std::string stored = StringField(annotations, backup_contract::kAccountsAnnotation);
      if (!stored.empty() && !AddAccountRecord(stored, deleted.names))
        deleted.obstacles.push_back(failure::Damaged("invalid account record in " + folder));
    }
  }
  return deleted;
}

}  // namespace quorate::backup::restore
