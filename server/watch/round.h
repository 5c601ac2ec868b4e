// Round: runs one EventScan on the reader pool, for the watchers whose next revision lies in it.
//
// One job reads the history and encodes the events. If watchers want previous values, the loop
// first looks those up in the index, the pool fetches them, and a second job encodes.
//
// Ownership: borrows the store, and pins what it reads. Copies the watchers.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <span>

#include "server/mvcc/read_budget.h"
#include "server/mvcc/record_reader.h"
#include "server/mvcc/store.h"
#include "server/watch/event_scan.h"

namespace quorate::server::watch {

class Round {
 public:
  // Starts the first job. REQUIRES: everything is committed.
  Round(mvcc::Store& store, std::span<Watcher* const> watchers, Revision from, std::size_t rows_max,
        const RoundLimits& limits, const mvcc::ReadBudget& budget);

  // Returns true when result() is complete.
  Result<bool> Step(mvcc::ReadBudget& budget);
  EventScan& result() { return *scan_; }

 private:
  Result<bool> FetchPrevious(mvcc::ReadBudget& budget);
  // Uses only the index, so that too much is refused before it is read. Returns true at the end.
  bool SelectPrevious(mvcc::ReadBudget& budget);

  mvcc::Store& store_;
  const mvcc::HistoryCursor::Options history_;
  const mvcc::ReadPin pin_;
  const std::shared_ptr<EventScan> scan_;
  std::shared_ptr<mvcc::Job> job_;
  bool encoding_ = false;  // job_ is the second one
  mvcc::RecordReader previous_;
  const RoundLimits limits_;
  std::size_t previous_bytes_ = 0;
  std::size_t next_row_ = 0;
  std::deque<mvcc::KeyState> selected_;  // not yet given to previous_
  std::size_t selected_before_revision_ = 0;
};

}  // namespace quorate::server::watch
