// ReadIncoming: makes a received snapshot a store and an index beside the present ones.
//
// This is the slow part of installing a snapshot; afterwards the loop only has to swap. Received
// database files are opened where they are, and a bbolt file is copied into a new store. After an
// interruption the snapshot is still there, and the next attempt begins again.
//
// Thread: a background thread; of `backend` only NewIncoming() and OpenCheckpoint() are called.
#pragma once

#include <memory>
#include <string>

#include "foundation/io/disk.h"
#include "server/raft/types.h"
#include "server/statemachine/machine.h"

namespace quorate::server::statemachine {

// directory: member/snap.
Result<Incoming> ReadIncoming(io::Disk& disk, const std::string& directory,
                              const raft::SnapshotMetadata& snapshot, storage::Backend& backend);

// Opens the database files that were received for this index, for backend.Adopt; null: there are
// none.
Result<std::unique_ptr<storage::Backend>> OpenReceivedFiles(io::Disk& disk,
                                                            const std::string& directory,
                                                            LogIndex index,
                                                            storage::Backend& backend);

// Removes the received snapshots up to the index that the store has durably: the installed one, and
// those that raft ignored or that a newer one overtook. A failure is only logged.
void RemoveReceived(io::Disk& disk, const std::string& directory, LogIndex last);

// Removes what a crash left of snapshots that were being received or sent. REQUIRES: no transfer
// is running.
Status RemovePartial(io::Disk& disk, const std::string& directory);

// Records durably that the database came from another member; see mvcc::Store::is_unconfirmed_copy.
Status MarkAsCopy(storage::Backend& received);

}  // namespace quorate::server::statemachine
