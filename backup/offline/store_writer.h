// StoreWriter: writes the rows of etcd's buckets as Quorate's own database, in its final form.
//
// It uses the server's importer (server/snapshot/importer.h), and bulk-loads the revisions. The
// member has nothing left to import, and RocksDB does not rewrite them. The key index is built in
// memory, as in the member.
//
// Errors: kDataLoss only for the rows that it is given. A failing local disk never has that code,
//   because it says nothing about the backup. After an error, the caller removes the directory.
// Ownership: borrows the Disk, which must be the real one, because RocksDB bypasses it.
// Thread: one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/io/disk.h"
#include "server/membership/member.h"
#include "server/raft/types.h"

namespace quorate::backup::offline {

class StoreWriter {
 public:
  // Begins the database in a member's directory. REQUIRES: it has none.
  static Result<std::unique_ptr<StoreWriter>> Create(io::Disk& disk, const std::string& member);
  ~StoreWriter();

  void BeginBucket(std::string_view name);
  Status Put(std::string_view key, std::string_view value);
  // Makes the database durable, closes it, and checks that a member can open it. Returns the names
  // of the unknown buckets, which were left out.
  Result<std::vector<std::string>> Finish(const server::raft::ConfState& conf_state,
                                          const std::vector<server::membership::Member>& members);

  // Of the last row of the history so far; 0: there is none.
  std::int64_t last_revision() const;

 private:
  struct State;
  explicit StoreWriter(std::unique_ptr<State> state);

  std::unique_ptr<State> state_;
};

}  // namespace quorate::backup::offline
