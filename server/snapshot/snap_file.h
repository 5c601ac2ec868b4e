// SnapFile: the small .snap files of etcd 3.6, which hold the index and the members of a snapshot.
// The state itself is in the bbolt file beside them.
//
// Errors: kDataLoss for a wrong checksum or shape.
// Source: FORMAT.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "foundation/io/disk.h"
#include "server/raft/types.h"

namespace quorate::server::snapshot {

// Begins the names of directories whose files are being sent or received. They cannot begin with
// "tmp-" as files do, because earlier releases fail to start when they cannot unlink such a name.
inline constexpr std::string_view kPartialPrefix = "partial-";

// "0000000000000002-00000000000003e8.snap": term, index.
std::string SnapFileName(Term term, LogIndex index);
// "00000000000003e8.snap.db": a database received from a leader and not installed yet.
std::string ReceivedFileName(LogIndex index);
// "00000000000003e8.snap.files": the same as a directory with the database's own files.
std::string ReceivedDirectoryName(LogIndex index);
// "00000000000003e8.snap.members": the members that came with a received database.
std::string ReceivedMembersName(LogIndex index);
// The index in any of these names.
std::optional<LogIndex> ParseReceivedFileName(std::string_view name);

std::string EncodeSnapFile(const raft::Snapshot& snapshot);
Result<raft::Snapshot> DecodeSnapFile(std::string_view bytes);

// The content of the .snap file for this index, if the directory has one.
Result<std::optional<raft::Snapshot>> FindSnapFile(io::Disk& disk, std::string_view directory,
                                                   LogIndex index);

}  // namespace quorate::server::snapshot
