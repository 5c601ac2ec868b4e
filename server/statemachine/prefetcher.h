// Prefetcher: has the reader pool bring into the cache the records that the next entries replace.
//
// Watchers with prev_kv need them, and so do puts that return or keep a part of them. An entry
// waits for its records, and meanwhile those of later entries are read too. Only single keys are
// read ahead. A watcher that needs any other uncached record gets that event from the history
// (watch/hub.h).
//
// Ownership: borrows the store and the hub.
// Thread: the raft+apply loop.
#pragma once

#include <deque>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "server/mvcc/record_reader.h"
#include "server/mvcc/store.h"
#include "server/raft/types.h"
#include "server/watch/hub.h"

namespace quorate::server::statemachine {

class Prefetcher {
 public:
  Prefetcher(mvcc::Store& store, watch::Hub& hub, mvcc::Readers readers)
      : store_(store), hub_(hub), readers_(std::move(readers)) {}

  // Returns true when the first of these consecutive entries need not wait any longer.
  bool Step(std::span<const raft::Entry> next);
  // Whether the last Step waits for the reader pool.
  bool waits() const { return waits_; }
  // Must be called before the store is replaced.
  void Clear();

 private:
  bool ShouldLookAhead() const;
  void ScanEntry(const raft::Entry& entry);
  void ScanTxn(std::string_view txn, int depth);
  void ScanOperation(std::string_view operation, int depth);
  void ScanPut(std::string_view put, bool in_txn);
  void ScanDeletion(std::string_view deletion);
  void Read(std::string_view key, bool is_needed_to_apply);

  mvcc::Store& store_;
  watch::Hub& hub_;
  const mvcc::Readers readers_;
  std::optional<mvcc::RecordReader> reader_;
  std::deque<LogIndex> reads_;  // for each batch of reader_, the entry that needs it
  LogIndex scanned_;
  bool waits_ = false;
};

}  // namespace quorate::server::statemachine
