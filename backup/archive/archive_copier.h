// ArchiveCopier: brings what an archiver stores to a second store too.
//
//   ArchiveCopier copier(first, second, {.keep_for = ...}, clock);
//   doors.stored = [&](const std::string& key, ArchiveTime until) { copier.Note(key, until); };
//
// The archiver only says what it has stored. A thread of the copier reads that from the first store
// and sends it on, in the same order. So a second store that is slow or gone keeps neither the
// archiver nor the cluster waiting. At first, and every hour, it compares both stores
// (copy_archive.h): that brings what is missing there, and removes what no return from there can
// need. An interrupted copy goes on where the second store ends.
//
// It holds one segment, and the names of a limited number of others. With more, it compares again.
//
// Ownership: borrows the clock and both stores, which nobody else may use any more.
// Thread: Note, progress and Finish from any; construct and destroy it on one thread.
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
  std::size_t names_max = 10000;              // of segments that wait
  std::chrono::milliseconds pause_min{1000};  // after a failure; doubled up to the next
  std::chrono::milliseconds pause_max{300000};
};

struct CopyProgress {
  // The copy has every change up to this time; nullopt: not known yet.
  std::optional<snapshot::ArchiveTime> complete_until{};
  std::string problem{};       // why the copy does not go on now; "": it does
  std::string damaged{};       // why the copy lacks a segment for good; "": it does not
  std::uint64_t segments = 0;  // sent by this copier

  bool operator==(const CopyProgress&) const = default;
};

class ArchiveCopier {
 public:
  ArchiveCopier(objectstore::ObjectStore& from, objectstore::ObjectStore& to, CopierOptions options,
                const io::Clock& clock);
  ~ArchiveCopier();  // ends at once
  ArchiveCopier(const ArchiveCopier&) = delete;
  ArchiveCopier& operator=(const ArchiveCopier&) = delete;

  // The first store has this object now, and with it every change up to `until`.
  void Note(const std::string& key, snapshot::ArchiveTime until);
  // The first store has a new timeline or marker, which only a comparison copies.
  void NoteMarker();
  CopyProgress progress() const;
  // Sends what is noted, for this long at most, and ends the thread.
  void Finish(std::chrono::milliseconds patience);

 private:
  struct Noted {
    std::string key;
    snapshot::ArchiveTime until;
  };

  void Work();
  // Waits for something to do. False: the thread ends.
  bool Await();
  Status DoNext();
  Status Compare(const std::string& folder);
  Status Send(const std::string& key);
  void Conclude(const Status& done);
  // Waits up to this time. True: the work is to end now.
  bool IsOver(std::chrono::milliseconds wait);

  objectstore::ObjectStore& from_;
  objectstore::ObjectStore& to_;
  const CopierOptions options_;
  const io::Clock& clock_;
  codec::RateLimiter limiter_;       // of the thread, like the next ones
  io::Clock::Instant compare_at_;    // when both stores are compared again
  io::Clock::Instant resume_at_;     // after a failure
  std::chrono::milliseconds pause_;  // after the next failure

  mutable Mutex mutex_;
  Condition changed_;
  std::deque<Noted> noted_ QUORATE_GUARDED_BY(mutex_);  // to be sent, the oldest first
  std::string folder_ QUORATE_GUARDED_BY(mutex_);       // the cluster's; "": nothing was noted yet
  bool overrun_ QUORATE_GUARDED_BY(mutex_) = false;     // a comparison is due
  std::optional<snapshot::ArchiveTime> newest_
      QUORATE_GUARDED_BY(mutex_);  // of all that were noted
  // Set once the archiver has ended.
  std::optional<std::chrono::steady_clock::time_point> end_ QUORATE_GUARDED_BY(mutex_);
  CopyProgress progress_ QUORATE_GUARDED_BY(mutex_);
  std::thread thread_;
};

}  // namespace quorate::backup::archive
