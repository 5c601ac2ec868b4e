// FindEarlierRevision: how far a cluster had come before it was re-created on its volumes.
//
// A backup below that revision in the new folder means that the volumes were outdated, and so marks
// the earlier folder's last writes as abandoned. A member that only lags must not give one.
//
// Thread: one.
#pragma once

#include "backup/snapshot/save.h"

namespace quorate::backup::archive {

// The highest revision of the backup's cluster ID and timeline in the other folders of its name.
// Errors: transient ones of the store.
Result<snapshot::StoredRevision> FindEarlierRevision(objectstore::ObjectStore& store,
                                                     const snapshot::Manifest& backup);

}  // namespace quorate::backup::archive
