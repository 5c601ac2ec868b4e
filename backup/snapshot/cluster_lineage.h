// Cluster lineage: tells apart the clusters that have had the same namespace and name.
//
// A cluster that is re-created from its manifest has a new UID, and so a new folder. It either
// continues the earlier cluster's data (after a restore, or on the same volumes), or it does not:
// it started empty, or on volumes that a restore had replaced. Its backups are then newer, but must
// not silently replace the earlier ones. This check needs only manifests; see also
// archive/lineage.h.
//
// Thread: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/snapshot/catalog.h"

namespace quorate::backup::snapshot {

// The newest of `entries` that belongs to an earlier cluster of the same name whose data `backup`
// does not continue; nullptr: there is none. Pure.
const Entry* EarlierCluster(const Manifest& backup, const std::vector<Entry>& entries);

// The same for the backups in a store. No archive is listed.
Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup);

}  // namespace quorate::backup::snapshot
