// Reclaimer: makes the engine rewrite the files in which deleted rows still take space.
//
// A manual compaction works through the levels in chunks (sized in rocks_options.cc), concurrently
// with flushes and the engine's other compactions. The first Begin() starts a thread that waits for
// it to finish.
//
// Only rocks_backend.cc and reclaimer.cc include this.
//
// Ownership: borrows the engine, which must outlive it. The destructor stops a running compaction
// and closes the engine's CompactionSpace, so the engine must be closed next.
// Thread: one; the work has its own.
#pragma once

#include <atomic>
#include <optional>
#include <thread>

#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "server/storage/rocks_engine.h"

namespace quorate::server::storage {

class Reclaimer {
 public:
  explicit Reclaimer(RocksEngine& engine);
  ~Reclaimer();
  Reclaimer(const Reclaimer&) = delete;
  Reclaimer& operator=(const Reclaimer&) = delete;

  // See Backend.
  void Begin();
  std::optional<Status> ended() const;

 private:
  void Run();
  Status Work();

  RocksEngine& engine_;
  std::atomic<bool> canceled_{false};
  mutable Mutex mutex_;
  Condition changed_;
  bool running_ QUORATE_GUARDED_BY(mutex_) = false;  // the thread has work
  Status last_ QUORATE_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace quorate::server::storage
