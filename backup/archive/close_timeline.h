// CloseTimeline: records a planned stop in a store, as `backup close` does.
//
// Thread: one.
#pragma once

#include <string>
#include <vector>

#include "backup/contract/closing.h"
#include "backup/contract/contract.h"
#include "backup/contract/folder_origin.h"
#include "backup/objectstore/object_store.h"
#include "foundation/io/clock.h"

namespace quorate::backup::archive {

struct CloseOptions {
  std::string folder{};  // NAMESPACE/NAME/UID
  backup_contract::Closing closing{};
  std::vector<backup_contract::Timeline> timelines{};
  objectstore::Wait wait{};
  backup_contract::FolderOrigin origin{};
};

// A closing with a handover and a backup is also stored as the offer. Errors: the store's;
// BackupNotFound if the store cannot restore the revision or lacks the backup of the offer. The
// closing is stored even then.
Status CloseTimeline(objectstore::ObjectStore& store, const io::Clock& clock,
                     const CloseOptions& options);

}  // namespace quorate::backup::archive
