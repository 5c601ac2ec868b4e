// Restore: makes a new member's data directory from a snapshot file.
//
// It consists of a database, with the new members and the log position of a new cluster, and of a
// write-ahead log with one configuration change for each member. Restore every member of the new
// cluster from the same file, with the same initial cluster and token.
//
// The directory is built as member.restoring, and renamed when it is complete and synced. So an
// interrupted restore can simply be run again. Unlike etcdutl, this restore removes an old NOSPACE
// alarm, which would block every write to the new cluster, and refuses an incomplete snapshot.
//
// Errors: kInvalidArgument for the flags, kFailedPrecondition for existing directories, kDataLoss
//   for the file. The texts are etcdutl's.
// Thread: any.
// Source: etcd etcdutl/snapshot/v3_snapshot.go (behaviour).
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/offline/account_names.h"
#include "backup/offline/completeness.h"
#include "backup/offline/later_history.h"
#include "backup/offline/root_login.h"
#include "backup/offline/store_writer.h"
#include "foundation/io/checksummed_disk.h"
#include "server/membership/member.h"
#include "server/snapshot/restore_files.h"

namespace quorate::backup::offline {

// These may exist in the data directory.
using server::snapshot::kFetchedSnapshotName;
using server::snapshot::kRestoringMemberName;

enum class DatabaseFormat : std::uint8_t {
  kEtcd,     // member/snap/db, which etcd opens and quorate-server imports
  kQuorate,  // member/store; needs the real disk
};

struct Restored;

struct RestoreOptions {
  std::string name = "default";
  std::string initial_cluster = "default=http://localhost:2380";
  std::string initial_cluster_token = "etcd-cluster";
  std::string initial_advertise_peer_urls = "http://localhost:2380";  // separated by commas
  std::string data_directory;                                         // "": NAME.etcd
  std::string wal_directory;                                          // "": DATA/member/wal
  bool skip_hash_check = false;     // for a file without a SHA-256, copied from a data directory
  std::uint64_t bump_revision = 0;  // raises the next revision by this number; needs mark_compacted
  bool mark_compacted = false;      // ends watches of older revisions with an error
  LaterHistory* later = nullptr;    // borrowed; null: the snapshot is restored as it is
  // The file may be moved into the data directory instead of being copied. It must be on the same
  // file system, and known to be sound, because its rows are then not copied.
  bool may_move_file = false;
  ExpectedContent expected;
  // Restores what is left of an incomplete snapshot. Needs mark_compacted, so that no watch and no
  // later backup meets the gaps.
  bool allow_incomplete = false;
  std::int64_t bumped_revision_min = 0;  // a bump raises the revision at least to this one
  AccountNames dropped_accounts{};       // left out; the other users lose these roles
  DatabaseFormat format = DatabaseFormat::kEtcd;
  // Is called if the snapshot has authentication enabled, and returns the hash that root gets.
  std::function<Result<std::string>(const RootLogin&)> choose_root_hash{};
  // Is called when only the renaming is left. After an error, there is no member.
  std::function<Status(const Restored&)> before_completion{};
};

struct Restored {
  std::string data_directory;
  std::string wal_directory;
  ClusterId cluster;
  MemberId self;
  std::vector<server::membership::Member> members;  // by id
  std::int64_t revision = 0;                        // the last change in the file
  std::int64_t revision_bumped = 0;                 // after bump_revision; 0: not bumped
  Completeness completeness;                        // a defect only with allow_incomplete
  std::vector<std::string> ignored_buckets;         // unknown ones, which kQuorate leaves out
};

// The work that was done during the download of the file (receive_snapshot.h).
struct ReceivedSnapshot {
  std::optional<Completeness> completeness;
  std::unique_ptr<StoreWriter> store;  // has the history, which the file then lacks
};

Result<Restored> RestoreSnapshot(io::Disk& disk, std::string_view path,
                                 const RestoreOptions& options);
// The same for a file that the caller has written through this disk.
Result<Restored> RestoreSnapshot(io::ChecksummedDisk& disk, std::string_view path,
                                 const RestoreOptions& options, ReceivedSnapshot received = {});

}  // namespace quorate::backup::offline
