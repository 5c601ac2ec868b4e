// ConfirmDamage: runs a step that reads a backup, and once more if it finds damage. The same damage
// in both reads is recorded in the store (snapshot/damage.h).
//
// Thread: one.
#pragma once

#include <functional>

#include "backup/contract/failure.h"
#include "backup/snapshot/catalog.h"

namespace quorate::backup::restore {

inline Status ConfirmDamage(objectstore::ObjectStore& store, const snapshot::Entry& entry,
                            const std::function<Status()>& step) {
  Status first = step();
  if (first.ok() || !failure::IsDamage(first.error()) || entry.plain) return first;
  Status second = step();
  if (!second.ok() && second.error() == first.error())
    snapshot::RecordDamage(store, snapshot::FolderAbove(entry.location), entry.location);
  return second;
}

}  // namespace quorate::backup::restore
