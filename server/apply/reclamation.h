// Reclamation: returns the space of compacted revisions to the file system.
//
// Compaction removes rows, which is enough for the quota to admit writes again. The files, however,
// keep their size until RocksDB rewrites them, and RocksDB decides itself when to do that.
// Reclamation makes it rewrite them at once: when a client calls Defragment, and after each
// compaction while the disk is nearly full or the files are much larger than the database size.
//
// Ownership: borrows the parts, which must outlive it.
// Thread: the raft+apply loop; the work itself is the backend's.
#pragma once

#include <functional>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "server/apply/quota.h"
#include "server/mvcc/store.h"
#include "server/storage/backend.h"

namespace quorate::server::apply {

class Reclamation {
 public:
  using Done = std::function<void(Status)>;

  Reclamation(storage::Backend& backend, const mvcc::Store& store, const Quota& quota)
      : backend_(backend), store_(store), quota_(quota) {}

  // Calls `done` when all rows compacted so far have been removed from the files. Errors: the
  // backend's.
  void Ask(Done done) { pending_.push_back(std::move(done)); }

  // Starts the work, or checks whether it has finished. Returns true when it must be called again
  // soon.
  bool Step();

 private:
  bool FilesTooLarge() const;
  bool Ended();

  storage::Backend& backend_;
  const mvcc::Store& store_;
  const Quota& quota_;
  std::vector<Done> pending_;  // waiting for the next run
  std::vector<Done> served_;   // waiting for the current run
  bool running_ = false;
  // The callbacks run when disk_looks() reaches this value; 0: the backend is still working.
  std::uint64_t answer_at_ = 0;
  // The compaction after which space was last reclaimed; -2: no run yet.
  Revision reclaimed_{-2};
};

}  // namespace quorate::server::apply
