// RestoredDatabase: makes the copy of a snapshot's database with which a new cluster starts.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/offline/account_names.h"
#include "backup/offline/later_history.h"
#include "backup/offline/store_writer.h"
#include "foundation/io/disk.h"
#include "server/membership/member.h"
#include "server/raft/types.h"

namespace quorate::backup::offline {

struct DatabaseChanges {
  std::vector<server::membership::Member> members;  // ordered by id; they replace the old ones
  server::raft::ConfState conf_state;
  LogIndex index;  // the log position to write into the database
  Term term;
  std::uint64_t bump_revision = 0;  // 0: no change
  LaterHistory* later = nullptr;    // borrowed; null: the snapshot is restored as it is
  std::int64_t bumped_revision_min = 0;
  AccountNames dropped_accounts{};
  std::optional<std::string> root_hash{};  // replaces that of root's password
};

struct Revisions {
  std::int64_t latest = 0;
  std::int64_t bumped = 0;  // 0: not bumped
};

// Checks that the file ends with the SHA-256 of the bytes before. Errors: etcdutl's.
Status CheckDigest(io::Disk& disk, std::string_view path);
// Whether a file of this size ends with one. A copy of etcd's database file does not.
bool HasDigest(std::uint64_t file_bytes);

// Copies the database at `from` into a new file `to` with the changes, and syncs it.
// may_move_file: where it can, it renames the file and appends the changes, so that its time does
// not depend on the size of the history. `from` may then be gone, also after an error.
Result<Revisions> WriteRestoredDatabase(io::Disk& disk, std::string_view from, std::string_view to,
                                        const DatabaseChanges& changes, bool may_move_file);

// Passes the same rows to a StoreWriter. has_history: it already has the file's revisions.
Result<Revisions> WriteRestoredRows(io::Disk& disk, std::string_view from, StoreWriter& store,
                                    const DatabaseChanges& changes, bool has_history);

}  // namespace quorate::backup::offline
