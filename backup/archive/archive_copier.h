// ArchiveCopier: replicates the objects that an archiver stores to a second store.
//
//   ArchiveCopier copier(first, second, {.keep_for = ...}, clock);
//   hooks.stored = [&](const std::string& key, ArchiveTime until) { copier.Note(key, until); };
//
// The archiver only reports what it has stored. A background thread reads those objects from the
// first store and uploads them in the same order, so a slow or unavailable second store delays
// neither the archiver nor the cluster. At startup and every hour, the copier compares both stores
// (copy_archive.h): it uploads what is missing, and deletes what no restore from the second store
// needs. An interrupted copy resumes where the second store ends.
//
// It keeps one segment in memory, and a bounded queue of object keys. If the queue overflows, it
// compares the stores again.
//
// Ownership: borrows the clock and both stores; nothing else may use these store handles.
// Thread: Enqueue, progress and Finish from any; construct and destroy it on one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <thread>

#include "backup/codec/rate_limiter.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/archive_time.h"
#include "foundation/base/mutex.h"
#include "foundation/base/result.h"
#include "foundation/io/clock.h"

namespace quorate::backup::archive {

struct CopierOptions {
  std::chrono::milliseconds keep_for{0};      // as in ArchiveOptions, for the second store
  std::uint64_t bytes_per_second = 0;         // 0: no limit
  std::size_t names_max = 10000;              // capacity of the queue
  std::chrono::milliseconds pause_min{1000};  // backoff after a failure; doubles up to pause_max
  std::chrono::milliseconds pause_max{300000};
};

struct CopyProgress {
  // The copy has every change up to this time; nullopt: not known yet.
  std::optional<snapshot::ArchiveTime> complete_until{};
  std::string problem{};       // why copying is currently failing; "": it is not
  std::string damaged{};       // why a segment is permanently missing from the copy; "": none is
  std::uint64_t segments = 0;  // sent by this copier

  bool operator==(const CopyProgress&) const = default;
};

class ArchiveCopier {
 public:
  ArchiveCopier(objectstore::ObjectStore& from, objectstore::ObjectStore& to, CopierOptions options,
                const io::Clock& clock);
  ~ArchiveCopier();  // stops immediately
  ArchiveCopier(const ArchiveCopier&) = delete;
  ArchiveCopier& operator=(const ArchiveCopier&) = delete;

  // Reports that the first store now has this object, and so every change up to `until`.
  void Enqueue(const std::string& key, snapshot::ArchiveTime until);
  // Reports a new timeline record or marker. Only a comparison of the stores copies those.
  void RequestComparison();
  CopyProgress progress() const;
  // Uploads the queued objects for at most `timeout`, and stops the thread.
  void Finish(std::chrono::milliseconds timeout);

 private:
  struct QueuedObject {
    std::string key;
    snapshot::ArchiveTime until;
  };

  void Work();
  // Waits for work. Returns false when the thread should exit.
  bool WaitForWork();
  Status DoNext();
  Status Compare(const std::string& folder);
  Status Send(const std::string& key);
  void RecordResult(const Status& done);
  // Waits up to this time. Returns true if the copier must stop now.
  bool WaitUnlessStopped(std::chrono::milliseconds wait);

  objectstore::ObjectStore& from_;
  objectstore::ObjectStore& to_;
  const CopierOptions options_;
  const io::Clock& clock_;
  codec::RateLimiter limiter_;       // this and the next three belong to the thread
  io::Clock::Instant compare_at_;    // when both stores are compared again
  io::Clock::Instant resume_at_;     // after a failure
  std::chrono::milliseconds pause_;  // after the next failure

  mutable Mutex mutex_;
  Condition changed_;
  std::deque<QueuedObject> queue_ QUORATE_GUARDED_BY(mutex_);  // oldest first
  std::string folder_ QUORATE_GUARDED_BY(mutex_);  // the cluster's folder; "": not known yet
  bool comparison_due_ QUORATE_GUARDED_BY(mutex_) = false;  // a comparison is due
  std::optional<snapshot::ArchiveTime> newest_
      QUORATE_GUARDED_BY(mutex_);  // the latest reported time
  // The deadline for the last uploads; set when the archiver has stopped.
  std::optional<std::chrono::steady_clock::time_point> end_ QUORATE_GUARDED_BY(mutex_);
  CopyProgress progress_ QUORATE_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace quorate::backup::archive
