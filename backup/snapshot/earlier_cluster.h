// FindEarlierCluster: finds the backups of another cluster with the same namespace and name, whose
// data a backup lacks although nobody has given it up.
//
// A cluster that has started empty or on outdated volumes has the later backups, but these must not
// silently replace the earlier ones. This check reads no archive; see also archive/lineage.h.
//
// Thread: one.
#pragma once

#include <optional>
#include <vector>

#include "backup/snapshot/catalog.h"

namespace quorate::backup::snapshot {

// The newest such backup among `entries`; nullopt: there is none.
Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup,
                                                const std::vector<Entry>& entries);
// The same among all backups of that name.
Result<std::optional<Entry>> FindEarlierCluster(objectstore::ObjectStore& store,
                                                const Manifest& backup);

}  // namespace quorate::backup::snapshot
