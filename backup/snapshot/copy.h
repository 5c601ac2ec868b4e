// Copy: sends a backup from one store to another, byte for byte and under the same location.
//
// An encrypted backup stays encrypted, and no key is needed. The bytes must match the manifest
// while they are read, and again when they are read back from the other store; the manifest is
// written last. A copy that was interrupted can be run again: what is there and right is not sent
// again.
//
// Thread: one.
#pragma once

#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/aws_settings.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/report.h"
#include "backup/snapshot/save.h"

namespace quorate::backup::snapshot {

enum class Copied {
  kSent,         // the snapshot was sent
  kWasComplete,  // nothing was sent
  kFinished,     // the snapshot was there, and only the manifest was missing
};

// Errors: kDataLoss when the backup itself is damaged; those of both stores.
Result<Copied> Copy(objectstore::ObjectStore& from, const Entry& entry,
                    objectstore::ObjectStore& to, codec::RateLimiter& limiter,
                    const Watcher& watcher, Stage& stage);

// The variables for the other store: QUORATE_TO_AWS_REGION stands before AWS_REGION, and so on. If
// the other store has credentials of its own, those of the first one are hidden.
objectstore::Environment EnvironmentOfCopies(objectstore::Environment environment);

}  // namespace quorate::backup::snapshot
