// Store queries: read what the resolver must know of a store, and ask it.
//
// Thread: one.
#pragma once

#include <string>
#include <vector>

#include "backup/archive/resolver.h"

namespace quorate::backup::archive {

struct QueryOptions {
  KeyCheck is_usable{};  // empty: keys are not checked
  snapshot::ArchiveTime now = snapshot::ArchiveTime::max();
  std::vector<backup_contract::Timeline> timelines{};  // the cluster's; the store may lack some
  std::vector<std::string> uids{};         // the cluster's, the current one last; empty: any
  backup_contract::FolderOrigin origin{};  // the cluster's; the store may lack it
  std::string new_cluster{};               // see backup_contract::kNewClusterVariable
};

// The contents of a folder ("": the whole store) and of the folders that its timelines were forked
// from, with missing keys marked. Errors: the store's.
Result<StoreContents> ReadCatalog(objectstore::ObjectStore& store, const std::string& folder,
                                  const QueryOptions& options);

// The same, reduced or extended to the clusters in which the target may be.
Result<StoreContents> ReadCatalogFor(objectstore::ObjectStore& store, const std::string& folder,
                                     const RestoreTarget& target, const QueryOptions& options);

// `location` is one backup or a folder. The newest state of a folder is refused if it has an
// obstacle. From one backup, it is the last reachable state of the live timeline, or else the
// backup itself. Errors: also those of ChoosePlanFromBackup, and the store's.
Result<RestorePlan> PlanRestore(objectstore::ObjectStore& store, const std::string& location,
                                const RestoreTarget& target, const QueryOptions& options = {});

}  // namespace quorate::backup::archive
