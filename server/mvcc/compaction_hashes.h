// CompactionHashes: HashKV of the latest compacted revisions, as it was before each compaction.
//
// etcd computes this hash while it compacts, so the removed rows are part of it, and from then on
// answers HashKV at the compacted revision with it. Members compare these hashes, because every
// member compacts the same revision whatever else it does at the time. As in etcd, a compaction
// gets no hash if it comes before the previous one has finished, or if a restart interrupts it.
//
// Thread: the raft+apply loop.
// Source: etcd server/storage/mvcc/hash.go (behaviour).
#pragma once

#include <cstddef>
#include <deque>

#include "foundation/base/ids.h"
#include "server/mvcc/hash_task.h"

namespace quorate::server::mvcc {

class CompactionHashes {
 public:
  static constexpr std::size_t kKept = 10;

  void Add(const HashTask::Hash& hash) {
    kept_.push_back(hash);
    if (kept_.size() > kKept) kept_.pop_front();
  }
  const HashTask::Hash* Find(Revision at) const {
    for (const HashTask::Hash& hash : kept_) {
      if (hash.revision == at) return &hash;
    }
    return nullptr;
  }
  const std::deque<HashTask::Hash>& kept() const { return kept_; }  // ascending

 private:
  std::deque<HashTask::Hash> kept_;
};

}  // namespace quorate::server::mvcc
