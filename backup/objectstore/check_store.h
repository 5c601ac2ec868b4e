// CheckStore: tests, with one small object, that a store supports what backups need.
//
// Thread: one, that of the store.
#pragma once

#include <chrono>
#include <optional>
#include <string>

#include "backup/objectstore/object_store.h"
#include "foundation/base/result.h"

namespace quorate::backup::objectstore {

struct StoreCheckResult {
  // Why objects cannot be deleted; empty: they can. Such a store can still hold backups.
  std::string delete_error;
  std::optional<std::chrono::seconds> clock_ahead;  // see ObjectStore::ClockAhead
};

// "quorate-check-" and random digits. A write-once bucket refuses a name that was used before.
std::string MakeCheckName();

// Writes, reads, lists and deletes an object with this name. Errors: those of the store, with the
// step that failed and what to do; kFailedPrecondition when this machine's clock is the reason.
Result<StoreCheckResult> CheckStore(ObjectStore& store, const std::string& name);

}  // namespace quorate::backup::objectstore
