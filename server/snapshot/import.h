// Import: reads etcd's bbolt file into a store.
//
// There are two occasions: a snapshot from a leader is installed; or a data directory of etcd, or
// of `etcdutl snapshot restore`, is taken over at the first start. The rows go into a store beside
// the present one, which replaces the present one when it is complete. So an interruption leaves
// the old content and the file as they were.
//
// Errors: kDataLoss when the file is not a sound database of etcd; the store's and the Disk's own.
// Thread: VerifyDatabase and ReadDatabase from any, while nobody else uses the incoming store. The
// others on the thread that owns the backend, while there are no views or cursors. Source:
// FORMAT.md; etcd server/storage/schema (rows).
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "foundation/io/disk.h"
#include "server/membership/member.h"
#include "server/raft/types.h"
#include "server/storage/backend.h"

namespace quorate::server::snapshot {

struct Imported {
  storage::LogPosition position;  // consistent_index and term of the file
  raft::ConfState conf_state;     // members as of that position
  std::uint64_t rows = 0;
  std::vector<std::string> ignored;  // unknown buckets; worth a line in the log
};

// Copies the file into an empty store, durably, and adds a checkpoint of the key index.
//   known: the members as of the file's position, from the log or from the message that came with
//     the file. Without them the meta bucket counts if it has the same members as the members
//     bucket, and otherwise the members bucket counts: `etcdutl snapshot restore` leaves the old
//     cluster's confState in the file.
//   at_least: the index for which the file was sent. A file that ends before it is refused, because
//     the log would have a gap after it.
//   described: names and URLs for CorrectMemberRows.
Result<Imported> ReadDatabase(io::Disk& disk, std::string_view path, storage::Backend& incoming,
                              const std::optional<raft::ConfState>& known,
                              LogIndex at_least = LogIndex{},
                              const std::vector<membership::Member>& described = {});

// Reads the whole file with the checks of ReadDatabase, and writes nothing.
Status VerifyDatabase(io::Disk& disk, std::string_view path, LogIndex at_least);

// Does what ReadDatabase does into a store beside `store`, and then replaces the content of `store`
// by it.
Result<Imported> ImportDatabase(io::Disk& disk, std::string_view path, storage::Backend& store,
                                const std::optional<raft::ConfState>& known,
                                LogIndex at_least = LogIndex{},
                                const std::vector<membership::Member>& described = {});

// The database that holds the state of a stopped etcd member.
struct EtcdDatabase {
  std::string path;
  LogIndex index;
  std::vector<membership::Member> members;  // as the rows have them
  std::set<MemberId> known_ids;             // of those, of removed members, and of the ConfState
  raft::ConfState conf_state;               // as ReadDatabase finds it without `known`
};

// Finds it in member/snap, without reading its keys. newest_mark: of the member's log. etcd may
// have stopped after receiving that snapshot and before installing it.
Result<EtcdDatabase> FindEtcdDatabase(io::Disk& disk, std::string_view directory,
                                      LogIndex newest_mark);

// Ends an import: renames member/snap/db to db.imported, or deletes it if a restore has just made
// it.
Status RetireEtcdDatabase(io::Disk& disk, std::string_view directory, const Imported& imported);

}  // namespace quorate::server::snapshot
