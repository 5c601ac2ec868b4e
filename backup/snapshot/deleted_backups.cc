#include "backup/snapshot/deleted_backups.h"

#include "backup/objectstore/versioned_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"

namespace quorate::backup::snapshot {
namespace {

// A cluster's backups sort before its archive, so they are on the first pages.
constexpr std::size_t kAdvicePagesMax = 5;

}  // namespace

std::optional<std::string> AdviseUndelete(const objectstore::ObjectStore& store,
                                          const std::string& path) {
  const auto* const versioned = dynamic_cast<const objectstore::VersionedStore*>(&store);
  if (versioned == nullptr) return std::nullopt;
  bool found = false;
  const Status scanned = versioned->ScanVersions(
      {PrefixOf(path), kAdvicePagesMax}, [&](const objectstore::VersionedObject& object) {
        found = object.deleted && object.written && NameIn(object.key) == kManifestName;
        return !found;
      });
  if (!scanned.ok() || !found) return std::nullopt;
  // A backup needs the archive and the records beside it.
  const std::string folder = TimeInName(path) ? FolderAbove(path) : path;
  return "the bucket has deleted backups behind delete markers, and \"quoratectl backup undelete" +
         (folder.empty() ? "" : " " + folder) + "\" recovers them";
}

}  // namespace quorate::backup::snapshot
