// Cluster lineage: tells apart the clusters that have had the same namespace and name.
//
// A cluster that is re-created from its manifest has a new UID, and so a new folder. It either
// continues the earlier cluster's data (after a restore, or on the same volumes), or it does not:
// it started empty, or on volumes that a restore had replaced. Its backups are then newer, but must
// not silently replace the earlier ones. This is snapshot/earlier_cluster.h for a folder
// without an origin.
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
const Entry* InferEarlierCluster(const Manifest& backup, const std::vector<Entry>& entries);

}  // namespace quorate::backup::snapshot
