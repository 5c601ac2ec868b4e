// CompactionSpace: keeps the engine's compactions from filling the disk.
//
// A compaction writes its result before it deletes the files that it replaces, so it needs free
// space first. A compaction that would leave less than `kept_bytes` free is stopped: its output is
// deleted, its input stays, and the database stays intact. Flushes are not stopped, because the
// store cannot continue without them. The next compaction waits until more space is free than at
// the start of the stopped one, but at most for a minute. It does not wait while a Reclaimer runs
// (SetUrgent).
//
// Only rocks_engine.h and compaction_space.cc include this, because it exposes RocksDB's types.
//
// Thread: any.
// Source: RocksDB 7.8.3, BackgroundCompaction and ErrorHandler::HandleKnownErrors: a compaction
//   that fails for lack of space leaves the database as it was, and a listener may say that this is
//   not an error.
#pragma once

#include <rocksdb/file_system.h>

#include <cstdint>
#include <memory>
#include <set>
#include <string>

#include "foundation/base/mutex.h"

namespace quorate::server::storage {

class CompactionSpace {
 public:
  // directory: the store's. The free space of its disk counts.
  CompactionSpace(std::string directory, std::uint64_t kept_bytes);

  // Called when a compaction begins; returns when the compaction may run.
  void Await();
  // Called when a compaction is about to write this file.
  void Announce(const std::string& path);
  // Whether a compaction has announced this file. True only once for each Announce.
  bool Announced(const std::string& path);
  // Whether a compaction may continue to write.
  bool Enough();
  // Called when a compaction was stopped for lack of space.
  void Stopped();

  // While urgent, compactions do not wait, because a Reclaimer is running.
  void SetUrgent(bool urgent);
  // Ends all waiting, because the store is being closed.
  void Close();

 private:
  std::uint64_t Free() const;

  const std::string directory_;
  const std::uint64_t kept_bytes_;
  Mutex mutex_;
  Condition changed_;
  std::set<std::string> announced_ QUORATE_GUARDED_BY(mutex_);
  std::uint64_t found_bytes_ QUORATE_GUARDED_BY(mutex_) = 0;  // free when the last compaction began
  std::uint64_t wanted_bytes_ QUORATE_GUARDED_BY(mutex_) = 0;  // the next one waits for it; 0: none
  bool urgent_ QUORATE_GUARDED_BY(mutex_) = false;
  bool closed_ QUORATE_GUARDED_BY(mutex_) = false;
};

// The real file system, except that a compaction's writes fail when there is not enough space.
std::shared_ptr<rocksdb::FileSystem> MakeFileSystem(
    std::shared_ptr<CompactionSpace> compaction_space);

}  // namespace quorate::server::storage
