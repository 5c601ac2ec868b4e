// DatabaseChecksums: protect a restored bbolt file until the member's first start has imported it.
//
// The format has no checksums of its rows. So a restore stores those of the file's blocks beside
// it, and the import reads the file against them.
//
// Thread: as the disk.
// Source: FORMAT.md.
#pragma once

#include <string>

#include "foundation/io/checksummed_disk.h"

namespace quorate::server::snapshot {

std::string ChecksumsPathOf(const std::string& database);

// Stores what the disk knows of the database.
Status SaveChecksums(io::ChecksummedDisk& disk, const std::string& database);
// Makes the disk check its reads of the database, unless there are no checksums or etcd has changed
// the database since.
Status LoadChecksums(io::ChecksummedDisk& disk, const std::string& database);

}  // namespace quorate::server::snapshot
