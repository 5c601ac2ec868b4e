// Keep markers: say that a backup is to be kept, although its manifest has the policy Delete.
//
//   <cluster's folder>/kept/<name of the backup>
//
// A manifest is written once, but the deletionPolicy of its EtcdBackup can change to Retain. The
// marker is outside the backup's folder, because release 0.6 refuses to delete a backup that has
// other objects.
//
// Errors: the store's.
// Thread: one.
#pragma once

#include <set>
#include <string>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

Status MarkAsKept(objectstore::ObjectStore& store, const std::string& location);
Result<bool> IsKept(objectstore::ObjectStore& store, const std::string& location);
// Does nothing for a backup without a marker.
Status CopyKeepMarker(objectstore::ObjectStore& from, const std::string& location,
                      objectstore::ObjectStore& to);
// A marker that stays behind its backup has no effect, so errors are ignored.
void ClearKeepMarker(objectstore::ObjectStore& store, const std::string& location);
// The locations of the marked backups in a cluster's folder.
Result<std::set<std::string>> ListKept(objectstore::ObjectStore& store, const std::string& folder);

}  // namespace quorate::backup::snapshot
