// DeletedBackups: tells the user when a versioned bucket still has the backups that seem missing.
//
// Thread: one, that of the store.
#pragma once

#include <optional>
#include <string>

#include "backup/objectstore/object_store.h"

namespace quorate::backup::snapshot {

// Advice that names `backup undelete`, if delete markers hide a backup at or below this path ("":
// in the whole store). It costs a few requests, so call it only when no backup was found. nullopt:
// there is no such backup, or the store does not tell.
std::optional<std::string> AdviseUndelete(const objectstore::ObjectStore& store,
                                          const std::string& path);

}  // namespace quorate::backup::snapshot
