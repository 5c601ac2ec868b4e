// Copy: copies a backup to another store, byte for byte and to the same location.
//
// An encrypted backup stays encrypted, and no key is needed. The bytes are checked against the
// manifest when they are read, and again when they are read back from the destination. The manifest
// is written last. An interrupted copy can be repeated, and skips what is already correct.
//
// Thread: one.
#pragma once

#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/aws_settings.h"
#include "backup/snapshot/catalog.h"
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
                    const Watcher& watcher);

// The environment of the second store: QUORATE_TO_AWS_REGION overrides AWS_REGION, and so on. If
// the second store has its own credentials, those of the first store are hidden.
objectstore::Environment EnvironmentOfCopies(objectstore::Environment environment);

}  // namespace quorate::backup::snapshot
