// ReadIncoming: reads a received snapshot file into a store and an index beside the present ones.
//
// This is the slow part of installing a snapshot; afterwards the loop only has to swap. After an
// interruption the file is still there, and the next attempt begins by removing the incomplete
// store.
//
// Thread: a background thread; of `backend` only NewIncoming() is called.
#pragma once

#include <string>

#include "foundation/io/disk.h"
#include "server/raft/types.h"
#include "server/statemachine/machine.h"

namespace quorate::server::statemachine {

Result<Incoming> ReadIncoming(io::Disk& disk, const std::string& path,
                              const raft::SnapshotMetadata& snapshot, storage::Backend& backend);

// Removes the received snapshots up to the index that the store has durably: the installed one, and
// those that raft ignored or that a newer one overtook. A failure is only logged.
void RemoveReceived(io::Disk& disk, const std::string& directory, LogIndex last);

}  // namespace quorate::server::statemachine
