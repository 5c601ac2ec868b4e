// Unrecorded history: the guesses for data whose timeline was not recorded.
//
// Release 0.2 recorded no restore, and a restore without the operator has no record either. Up to
// release 0.5, a cluster that was re-created on its volumes called its timeline "initial" again.
// None of this applies to a cluster that an operator of release 0.6 or later has created.
//
// Thread: pure functions.
#pragma once

#include <vector>

#include "backup/snapshot/catalog.h"

namespace quorate::backup::snapshot {

bool IsOfManagedCluster(const Manifest& backup);

// Whether the backup's data may come from a restore, although its timeline does not say so.
// `entries` are the backups of all clusters with its name.
bool MayHaveRestoredData(const Manifest& backup, const std::vector<Entry>& entries);

// Whether the cluster whose oldest backup is `first` may have begun with such a restore.
bool MayBeUnrecordedRestore(const Entry& first, const std::vector<Entry>& entries);

// Whether data with this timeline's cluster ID may be on it, although it is labeled "initial".
// `record` is as the store has it.
bool MayBeLabeledInitial(const backup_contract::Timeline& record);

}  // namespace quorate::backup::snapshot
