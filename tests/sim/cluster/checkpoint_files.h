// CheckpointFiles: a store in memory as files on a simulated disk, one file for each family.
//
// They stand in for RocksDB's files, so that simulated members can send each other checkpoints.
#pragma once

#include <memory>
#include <string>

#include "foundation/io/disk.h"
#include "server/storage/backend.h"

namespace quorate::sim::cluster {

Status WriteCheckpoint(const server::storage::Reader& store, io::Disk& disk,
                       const std::string& directory);
// The files have no checksums. Errors: kDataLoss when one is missing or ends within a row.
Result<std::unique_ptr<server::storage::Backend>> ReadCheckpoint(io::Disk& disk,
                                                                 const std::string& directory);

}  // namespace quorate::sim::cluster
