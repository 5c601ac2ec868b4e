#include "backup/snapshot/keep_marker.h"

#include "backup/contract/failure.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/object_names.h"
#include "backup/snapshot/write_once.h"

namespace quorate::backup::snapshot {
namespace {

std::string KeptPrefix(const std::string& folder) {
  return PrefixOf(folder) + "kept/";
}

std::string KeepMarkerKey(const std::string& location) {
  return KeptPrefix(FolderAbove(location)) + std::string(NameIn(location));
}

}  // namespace

Status MarkAsKept(objectstore::ObjectStore& store, const std::string& location) {
  return PutOnce(store, KeepMarkerKey(location), "Retain\n");
}

// A listing tells a missing marker from one that may not be read, which Head() cannot on S3.
Result<bool> IsKept(objectstore::ObjectStore& store, const std::string& location) {
  return TRY(ListKept(store, FolderAbove(location))).contains(location);
}

Status CopyKeepMarker(objectstore::ObjectStore& from, const std::string& location,
                      objectstore::ObjectStore& to) {
  const auto marker = from.Head(KeepMarkerKey(location));
  if (marker.ok()) return MarkAsKept(to, location);
  return failure::IsTransient(marker.error()) ? Status(marker.error()) : Status();
}

// In a versioned bucket, deleting a missing object would leave a delete marker.
void ClearKeepMarker(objectstore::ObjectStore& store, const std::string& location) {
  const std::string key = KeepMarkerKey(location);
  if (store.Head(key).ok()) static_cast<void>(store.Delete(key).ok());
}

Result<std::set<std::string>> ListKept(objectstore::ObjectStore& store, const std::string& folder) {
  std::set<std::string> locations;
  for (const objectstore::ObjectInfo& object : TRY(store.List(KeptPrefix(folder))))
    locations.insert(PrefixOf(folder) + std::string(NameIn(object.key)));
  return locations;
}

}  // namespace quorate::backup::snapshot
