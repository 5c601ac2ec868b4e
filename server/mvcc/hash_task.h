// HashTask: HashKV, computed in steps over a view of the store.
//
// Unlike the hash of a compaction, this one reads every stored row, so it also finds damage on the
// disk. Store::StartHash creates it.
//
// The result never depends on how far a compaction has got. etcd's does if no key exists at the
// hashed revision; this is then the hash that etcd returns once its compaction has finished.
//
// Ownership: borrows the store, which delays a later compaction until the task is destroyed.
// Thread: the raft+apply loop.
// Source: etcd server/storage/mvcc/hash.go (behaviour).
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/digest_job.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/read_view.h"
#include "server/mvcc/step_budget.h"
#include "server/storage/backend.h"

namespace quorate::server::mvcc {

class Store;

// Every hash begins with the name of etcd's bucket.
inline constexpr std::string_view kHashedBucket = "key";

class HashTask {
 public:
  struct Hash {
    std::uint32_t hash = 0;
    Revision revision;          // the one that was hashed
    Revision compact_revision;  // of the store when the hash began; -1 when never compacted
    Revision current;           // of the store when the hash began
    bool has_keys = true;       // false: a HashTask found none at the hashed revision
  };

  HashTask(const HashTask&) = delete;
  HashTask& operator=(const HashTask&) = delete;

  // Hashes the next rows. Returns true when the hash is complete.
  Result<bool> Step(const StepBudget& portion, ReadBudget& budget);
  Result<bool> Step(const StepBudget& portion) {
    ReadBudget budget(ReadBudget::kUnlimited);
    return Step(portion, budget);
  }
  const Hash& result() const { return hash_; }

 private:
  friend class Store;
  HashTask(Store& store, Revision at);
  void FindKeptKey(StepBudget budget);
  void StartReading(const StepBudget& portion, const ReadBudget& budget);
  bool CountsCompactedRow(const DigestJob::Row& row) const;
  void AddRow(const DigestJob::Row& row);

  Store& store_;
  const ReadPin pin_;
  const Revision finished_compaction_;  // of the store when the hash began
  Hash hash_;
  std::optional<std::string> unsearched_ = std::string();  // the key where FindKeptKey continues
  std::shared_ptr<HistoryScan> scan_;
  std::shared_ptr<DigestJob> reading_;
};

}  // namespace quorate::server::mvcc
