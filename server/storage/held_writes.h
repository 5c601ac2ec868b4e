// HeldWrites: gathers commits, and gives them to RocksDB as one batch.
//
// A write to RocksDB has a fixed cost that is several times that of a small commit. Holding commits
// back risks nothing, because they are durable only after a flush anyway. RocksBackend calls
// Release before every read and flush, so the delay is never visible.
//
// Only rocks_backend.cc includes this, because it shows the vendor's types.
//
// Ownership: borrows the engine and the progress. Commits that it still holds at its end are lost,
// like all that were not flushed.
// Errors: a failed write is final, and is recorded in the progress.
// Thread: any.
#pragma once

#include <rocksdb/write_batch.h>

#include <optional>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "server/storage/backend.h"
#include "server/storage/rocks_engine.h"

namespace quorate::server::storage {

class HeldWrites {
 public:
  HeldWrites(RocksEngine& engine, FlushProgress& progress) : engine_(engine), progress_(progress) {}

  Status Add(const Batch& batch, LogPosition position);
  // Writes what is held.
  Status Release();

 private:
  Status Write() QUORATE_REQUIRES(mutex_);

  RocksEngine& engine_;
  FlushProgress& progress_;
  Mutex mutex_;
  rocksdb::WriteBatch rows_ QUORATE_GUARDED_BY(mutex_);
  int commits_ QUORATE_GUARDED_BY(mutex_) = 0;
  LogPosition position_ QUORATE_GUARDED_BY(mutex_);  // of the last commit
  std::optional<Term> written_term_ QUORATE_GUARDED_BY(mutex_);
};

}  // namespace quorate::server::storage
