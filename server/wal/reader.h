// Reader: replays a write-ahead log.
//
// A start first asks NewestSnapshots for the marks from which a replay may begin, chooses the
// newest one that its state machine has reached, and replays from there; older segments are not
// read at all. Neither call changes a byte. A torn tail is reported in Contents::torn, and its
// bytes are not part of the contents.
//
// Errors: kNotFound when there is no log. kDataLoss for everything that a crash cannot explain; the
// text has the file, the offset and etcd's words: "wal: crc mismatch", "wal: snapshot not found",
// "wal: snapshot mismatch", "wal: slice bounds out of range", "wal: conflicting metadata found",
// "wal: file not found".
// Thread: any; nobody may write meanwhile.
#pragma once

#include <vector>

#include "foundation/io/disk.h"
#include "server/wal/contents.h"

namespace quorate::server::wal {

// The snapshot marks that lie within the committed log, oldest first.
Result<std::vector<SnapshotMark>> ValidSnapshots(io::Disk& disk, std::string_view directory);

// The valid marks from the newest segments only: it reads backwards until there is a mark at or
// below `reached`. A state machine that has applied everything up to `reached` needs no earlier
// mark.
Result<std::vector<SnapshotMark>> NewestSnapshots(io::Disk& disk, std::string_view directory,
                                                  LogIndex reached);

// Reads the log after `start`, which must be one of its marks: index and term are compared.
Result<Contents> Replay(io::Disk& disk, std::string_view directory, const SnapshotMark& start);

}  // namespace quorate::server::wal
