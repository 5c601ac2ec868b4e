// CompactionHashes: HashKV of each compacted revision, as it was just before that compaction.
//
// etcd computes this hash while it compacts, so the removed rows are part of it, and from then on
// answers HashKV at the compacted revision with it. Members compare these hashes, because every
// member compacts the same revision whatever else it does at the time. In this server the hash runs
// first, in steps over a view, and the store removes nothing until it is complete.
//
// Invariants: one hash runs at a time. As in etcd, a compaction that comes before the previous one
//   has finished gets no hash.
// Ownership: owns the task; borrows the store.
// Thread: the raft+apply loop.
// Source: etcd server/storage/mvcc/hash.go, kvstore_compaction.go (behaviour).
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <utility>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

class CompactionHashes {
 public:
  static constexpr std::size_t kKept = 10;

  // commit: commits the effects of all entries before the present one, because a hash reads only
  // committed rows.
  CompactionHashes(mvcc::Store& store, std::function<Status()> commit)
      : store_(store), commit_(std::move(commit)) {}

  // Whether a compaction at `at` gets a hash.
  bool Wants(Revision at) const;
  // REQUIRES: Wants(at), Compact(at) has not happened.
  Status Begin(Revision at);
  bool running() const { return task_ != nullptr; }
  // Hashes up to rows_max rows.
  Status Step(std::size_t rows_max);
  // Drops the running hash. Must be called before the store is replaced.
  void Abandon() { task_.reset(); }
  void Clear();

  const mvcc::HashTask::Hash* Find(Revision at) const;
  const std::deque<mvcc::HashTask::Hash>& kept() const { return kept_; }  // ascending

 private:
  mvcc::Store& store_;
  const std::function<Status()> commit_;
  std::unique_ptr<mvcc::HashTask> task_;
  std::deque<mvcc::HashTask::Hash> kept_;
};

}  // namespace quorate::server::apply
