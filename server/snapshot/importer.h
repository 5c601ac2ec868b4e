// Importer: checks the rows of etcd's buckets, and writes them into an empty store.
//
//   Importer importer(&store);
//   importer.BeginBucket("key");
//   TRY(importer.Put(key, value));
//   const Imported imported = TRY(importer.Finish(conf_state, {}, members));
//
// On the way, it builds the key index and collects the log position and the members. Buckets may
// come in any order, and may be resumed. The revisions must ascend. import.h reads the rows from a
// file; a restore passes them on while it downloads them.
//
// Errors: kDataLoss for a malformed row; the store's own.
// Ownership: borrows the store.
// Thread: one at a time.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "server/mvcc/restore.h"
#include "server/snapshot/buckets.h"
#include "server/snapshot/import.h"

namespace quorate::server::snapshot {

class Importer {
 public:
  using PutRevision = std::function<Status(std::string_view key, std::string_view value)>;

  // Without a target, the rows are only checked. put_revision, if given, gets the rows of
  // Family::kRev in place of the target.
  explicit Importer(storage::Backend* target, PutRevision put_revision = {});

  // False: the bucket is unknown, and its rows are ignored.
  bool BeginBucket(std::string_view name);
  Status Put(std::string_view key, std::string_view value);
  // Adds a checkpoint of the key index, and flushes. The arguments are those of ReadDatabase.
  Result<Imported> Finish(const std::optional<raft::ConfState>& known, LogIndex sent_at,
                          const std::vector<membership::Member>& described);

  // What the buckets so far say about the members and the log position.
  EtcdDatabase Describe(const std::string& path);
  // Why a revision could not be indexed. A member refuses such a history when it opens it.
  const Status& indexed() const { return indexed_; }

 private:
  Status Check(const BucketRows& rows, std::string_view key, std::string_view value);
  Status CheckMeta(std::string_view key, std::string_view value);
  Status CheckMember(std::string_view key, std::string_view value);
  void AddToIndex(std::string_view name, std::string_view record);
  Status CommitIfFull();
  Status WriteIndexCheckpoint();
  raft::ConfState ConfStateOfFile() const;

  storage::Backend* const target_;
  const PutRevision put_revision_;
  const BucketRows* bucket_ = nullptr;  // null: an unknown one
  Status indexed_;
  storage::Batch batch_;
  std::string key_;
  Imported imported_;
  mvcc::Restored history_;                     // without an index, no checkpoint is written
  std::optional<raft::ConfState> conf_state_;  // of the meta bucket
  raft::ConfState derived_;                    // of the members bucket
  std::vector<membership::Member> members_;
  std::set<MemberId> ids_;  // of members and removed members
};

}  // namespace quorate::server::snapshot
