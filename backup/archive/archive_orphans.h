// DeleteOrphans: deletes the segments of an archive that no backup leads to any more.
//
// An archiver deletes old segments itself. Once a cluster has none, because it is gone or has no
// archive any more, its segments would stay for ever. So this is called after a backup was deleted.
// It leaves the archive alone if an archiver has written to it within the last day.
//
// Thread: any.
#pragma once

#include <cstddef>
#include <string>

#include "backup/archive/archive_catalog.h"

namespace quorate::backup::archive {

// location: of the deleted backup, beside which the archive is. cluster_gone: no archiver can be at
// work, whatever the times say. Returns the number of deleted objects.
Result<std::size_t> DeleteOrphans(objectstore::ObjectStore& store, const std::string& location,
                                  snapshot::ArchiveTime now, bool cluster_gone);

}  // namespace quorate::backup::archive
