// RocksEngine: one open RocksDB with our column families, options and event listener.
//
// Only this library includes this, because it shows the vendor's types.
#pragma once

#include <rocksdb/db.h>

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "foundation/base/ids.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "server/storage/backend.h"
#include "server/storage/compaction_space.h"
#include "server/storage/options.h"
#include "server/storage/write_gate.h"

namespace quorate::server::storage {

// Our error for the engine's; never call it with an ok status.
Error ToError(const rocksdb::Status& status, std::string_view context);

// FlushProgress: the commits that have reached the disk, the size of the files, and the first
// background error. The engine's threads write it.
//
// Thread: any.
class FlushProgress {
 public:
  // A commit ended at `sequence` with log index `index`. Keeps one mark for many commits unless
  // `exact`.
  void Committed(std::uint64_t sequence, LogIndex index, bool exact);
  void Flushed(std::uint64_t sequence);
  void Failed(Error error);

  // Updates the size of the files, and the estimated number of rows.
  void Measure(rocksdb::DB& db);
  std::uint64_t file_bytes() const { return file_bytes_; }
  std::uint64_t rows() const { return rows_; }

  LogIndex flushed_index() const;
  void set_flushed_index(LogIndex index);
  Status health() const;

 private:
  struct Mark {
    std::uint64_t sequence;
    LogIndex index;
  };

  std::atomic<std::uint64_t> file_bytes_{0};
  std::atomic<std::uint64_t> rows_{0};
  mutable Mutex mutex_;
  std::deque<Mark> marks_ QUORATE_GUARDED_BY(mutex_);
  LogIndex flushed_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t flushed_sequence_ QUORATE_GUARDED_BY(mutex_) = 0;
  Status health_ QUORATE_GUARDED_BY(mutex_);
};

// RocksEngine: owns the database; closes it when destroyed, without a flush.
class RocksEngine {
 public:
  static Result<std::unique_ptr<RocksEngine>> Open(const std::string& path, const Options& options,
                                                   std::shared_ptr<FlushProgress> progress);
  // Opens the database for reading, without changing a file or taking the lock.
  static Result<std::unique_ptr<RocksEngine>> OpenReadOnly(const std::string& path);
  ~RocksEngine();
  RocksEngine(const RocksEngine&) = delete;
  RocksEngine& operator=(const RocksEngine&) = delete;

  rocksdb::DB& db() const { return *db_; }
  rocksdb::ColumnFamilyHandle* handle(Family family) const { return handles_[Slot(family)]; }
  std::vector<rocksdb::ColumnFamilyHandle*> handles() const {
    return {handles_.begin(), handles_.end()};
  }
  // REQUIRES: opened with Open, not with OpenReadOnly.
  CompactionSpace& compaction_space() const { return *compaction_space_; }
  // The committing thread holds this gate while it writes or flushes.
  WriteGate& write_gate() const { return *write_gate_; }
  // Runs a call that begins with a flush, on another thread than the committing one. Commits wait
  // only until that flush has begun. REQUIRES: the call sets allow_write_stall.
  rocksdb::Status RunFlushing(const std::function<rocksdb::Status()>& call);
  // The options for reading rows by their keys. snapshot: null reads the current state.
  rocksdb::ReadOptions LookupOptions(const rocksdb::Snapshot* snapshot) const;
  // See Reader::Report. Every error of a read passes through here.
  Error Report(Error error) const;
  // Looks up one row. `value` may be null.
  Result<bool> Get(Family family, std::string_view key, const rocksdb::Snapshot* snapshot,
                   std::string* value) const;

 private:
  RocksEngine() = default;
  static std::unique_ptr<RocksEngine> Own(rocksdb::DB* db,
                                          std::vector<rocksdb::ColumnFamilyHandle*> handles);

  std::shared_ptr<CompactionSpace> compaction_space_;  // null after OpenReadOnly
  std::shared_ptr<WriteGate> write_gate_;              // null after OpenReadOnly
  std::shared_ptr<FlushProgress> progress_;            // null after OpenReadOnly
  std::size_t block_cache_bytes_ = 0;
  std::unique_ptr<rocksdb::Env> env_;  // the database's; null: the default one
  std::unique_ptr<rocksdb::DB> db_;
  std::array<rocksdb::ColumnFamilyHandle*, kFamilyCount> handles_{};
};

}  // namespace quorate::server::storage
