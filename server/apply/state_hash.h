// StateHash: one hash over the effects of each thousand applied entries.
//
// Each entry is hashed with its index, its term and the history rows that it wrote. Members that
// apply the same log have the same hash for the same window [k * 1000 + 1, (k + 1) * 1000]; a
// member with another hash has diverged in that window. Every window begins with a new hash. So a
// member that restarted or installed a snapshot within a window can compute the next one, and no
// hash needs to be stored or sent with snapshots. Only history rows are hashed, because their bytes
// are etcd's and do not differ between versions or settings.
//
// Invariants: a window has a hash only if all its entries were applied here without interruption.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>

#include "foundation/base/ids.h"
#include "server/storage/batch.h"

namespace quorate::server::apply {

class StateHash {
 public:
  static constexpr std::uint64_t kWindow = 1000;  // entries
  static constexpr std::size_t kKept = 64;        // windows

  struct Window {
    LogIndex end;  // its last entry
    std::uint64_t hash = 0;
  };

  // Adds one entry. Its effects are the batch's operations from `first_op` on. Entries come in
  // order.
  void Fold(LogIndex index, Term term, const storage::Batch& batch, std::size_t first_op);

  const std::deque<Window>& windows() const { return windows_; }  // ascending

 private:
  void Mix(std::uint64_t value);

  LogIndex next_;       // the entry that must come next if the window is to be complete
  bool whole_ = false;  // whether all entries of the present window so far were hashed
  std::uint64_t running_ = 0;
  std::deque<Window> windows_;
};

}  // namespace quorate::server::apply
