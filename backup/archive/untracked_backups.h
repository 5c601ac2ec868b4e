// FindUntrackedBackups: the stored backups of a cluster that have no EtcdBackup.
//
// A cluster answers for its own folder, and for the earlier folders of its namespace and name whose
// data it has taken. Such a folder counts only while it has stored nothing since. Otherwise its
// cluster still runs, as the original of a rehearsal does, and applies its own retention.
//
// Errors: the store's.
// Thread: one.
#pragma once

#include <set>
#include <string>

#include "backup/contract/backup_owner.h"
#include "backup/contract/folder_origin.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/archive_time.h"

namespace quorate::backup::archive {

struct UntrackedQuery {
  std::string folder{};                    // NAMESPACE/NAME/UID
  backup_contract::FolderOrigin origin{};  // of that folder, if it has one
  std::set<std::string> tracked{};         // see backup_contract::TrackingIdOf
  bool with_retained = false;              // of that folder
  snapshot::ArchiveTime now{};
};

Result<backup_contract::UntrackedBackups> FindUntrackedBackups(objectstore::ObjectStore& store,
                                                               const UntrackedQuery& query);

}  // namespace quorate::backup::archive
