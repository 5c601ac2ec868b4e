// SaveDirectorySnapshot: turns the data directory of a stopped member into a snapshot file.
//
// The directory is only read, and may be Quorate's or etcd's. Its database is copied beside the
// file, and the rest of the WAL is applied to that copy. That includes entries above the recorded
// commit index, as with --force-new-cluster: a member learns of a commit after the client may have.
//
// Errors: kNotFound when the path is not a data directory, kFailedPrecondition when a member is
//   running on it, kDataLoss for damage.
// Thread: any. The directory's lock is held, so no member can start meanwhile.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "foundation/base/ids.h"
#include "foundation/io/clock.h"
#include "foundation/io/disk.h"

namespace quorate::backup::offline {

struct MemberDirectories {
  std::string data;
  std::string wal;  // "": DATA/member/wal
};

struct DirectorySnapshot {
  ClusterId cluster;
  MemberId member;
  Term last_term;  // of the last entry in the snapshot
  LogIndex last_index;
  Revision revision;
  Revision committed_revision;            // without the unconfirmed entries
  std::uint64_t wal_entries = 0;          // that the database did not have
  std::uint64_t unconfirmed_entries = 0;  // of those, the ones that are not known to be committed
};

// The file gets its name only when it is complete and synced. REQUIRES: `disk` is the real one.
Result<DirectorySnapshot> SaveDirectorySnapshot(io::Disk& disk, const io::Clock& clock,
                                                const MemberDirectories& source,
                                                const std::string& path);

// Returns the data directory of a Quorate member, if `path` is that directory, or stands for the
// database that etcd would have in it.
std::optional<std::string> FindDirectoryBehind(io::Disk& disk, const std::string& path);

}  // namespace quorate::backup::offline
