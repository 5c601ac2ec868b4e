// DeleteOrphans: deletes the archive segments that no longer have a base backup.
//
// A running archiver deletes old segments itself. If the cluster was deleted or its archive was
// turned off, the segments would stay forever, so this is called after each deletion of a backup.
// It does nothing if an archiver has written to the archive within the last day.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <string>

#include "backup/archive/archive_catalog.h"

namespace quorate::backup::archive {

// `location` is the deleted backup, next to the archive. With cluster_gone, no archiver can be
// running, however recent the archive is. Returns the number of deleted objects.
Result<std::size_t> DeleteOrphans(objectstore::ObjectStore& store, const std::string& location,
                                  snapshot::ArchiveTime now, bool cluster_gone);

}  // namespace quorate::backup::archive
