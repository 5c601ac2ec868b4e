// Segment keys: finds out which encryption keys an archive needs, and what is lost without one.
//
// A listing does not show a segment's key, and an archive has too many segments to read them all.
// So the headers of a line's first and last segment are read, and of those around each key-change
// marker. Where two neighbouring samples differ, a binary search finds the change; that covers the
// archives of earlier releases, which have no such markers.
//
// Thread: one.
#pragma once

#include <set>
#include <vector>

#include "backup/archive/archive_object.h"
#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// Sets StoredSegment::encryption_key. It stays null where a header is missing, damaged or in an
// archive tier. Errors: transient ones of the store.
Status ReadSegmentKeys(objectstore::ObjectStore& store, std::vector<ArchiveLine>& lines);

// The keys that the backups and segments need, as far as they are known.
std::set<KeyRef> KeysOf(const StoreContents& contents);

// Why data cannot be restored whose key fails a KeyCheck.
Error UnusableKey(const KeyRef& key);

// Gives the backups that need one of these keys a problem, and marks such segments as key_missing,
// so that FindRecoveryRanges leaves out what cannot be restored. Pure.
void ExcludeKeys(const std::set<KeyRef>& missing, StoreContents& contents);

// All three steps at once. Returns the keys that were excluded.
Result<std::set<KeyRef>> ExcludeUnusableKeys(objectstore::ObjectStore& store,
                                             const KeyCheck& is_usable, StoreContents& contents);

}  // namespace quorate::backup::archive
