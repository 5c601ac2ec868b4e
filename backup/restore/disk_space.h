// CheckDiskSpace: checks that a directory's volume has enough space for a restore.
//
// A restore needs space for the downloaded snapshot and for the database built from it. Checking
// first avoids a failure after a long download. If no manifest gives the snapshot's size, the size
// of the stored file is used, so a compressed file may still need more.
//
// Errors: kResourceExhausted, with both sizes; the Disk's own.
// Thread: any.
#pragma once

#include <string>

#include "backup/snapshot/catalog.h"
#include "foundation/io/disk.h"

namespace quorate::backup::restore {

// REQUIRES: the directory exists, and holds at most what an interrupted restore has left. The next
// restore overwrites those files, so their space counts as free.
Status CheckDiskSpace(io::Disk& disk, const std::string& directory, const snapshot::Entry& entry);

}  // namespace quorate::backup::restore
