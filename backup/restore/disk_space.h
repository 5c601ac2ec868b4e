// Room: whether a directory's volume can hold what a restore writes there.
//
// A restore needs the fetched snapshot and, beside it, the store that is made from it. It refuses
// at the start what would otherwise fail after a long download. Where the manifest does not tell
// the snapshot's size, the size of the stored file counts, so a compressed file may still need
// more.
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
