// ArchiveSurvey: an archiver's view of its store: which ranges can be restored. It also deletes old
// segments.
//
// Every hour it lists the cluster's whole folder and trims the archive. In between it lists only
// backups and timelines, and is told what the archiver stores. With a pool, all of that happens on
// another thread, because listing a large archive takes minutes.
//
// Ownership: borrows store, pool and clock.
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <future>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_object.h"
#include "backup/archive/restore_plan.h"
#include "backup/archive/store_pool.h"
#include "foundation/io/clock.h"

namespace quorate::backup::archive {

struct SurveyOptions {
  std::chrono::milliseconds keep_for{0};  // as for ExpiredSegments
  StorePool* pool = nullptr;              // null: Tick does the work itself
  FindKey find_key{};                     // empty: backups count whatever their key
  std::function<void(const std::string&)> log{};
};

// LineCoverage: how much of the line that an archiver writes can be used.
struct LineCoverage {
  std::int64_t first_revision = 0;  // from here on it has no gap; 0: it has no segment
  bool has_base = false;            // a backup leads to its end
};

class ArchiveSurvey {
 public:
  ArchiveSurvey(objectstore::ObjectStore& store, const io::Clock& clock, SurveyOptions options)
      : store_(store), clock_(clock), options_(std::move(options)) {}

  // Takes the result of a listing, and starts the next one if it is due. urgent: a backup is
  // awaited, so backups are listed more often.
  void Tick(const std::string& folder, bool urgent);
  // Makes the next Tick list backups and timelines.
  void Expire() { started_at_.reset(); }
  // The archiver has stored the objects of this line.
  void Add(ArchiveLine stored);
  // The archiver's key has changed, and backups that need another one may be lost.
  void CheckKeysAgain();
  // The key of the line's segments up to this revision is gone.
  void DiscardUpTo(const std::string& path, std::int64_t revision) { lost_[path] = revision; }

  // Whether the store has the record of a later timeline than this one.
  bool HasTimelineAfter(const std::string& timeline) const;
  // What the store has, as far as it can be restored; nullopt: it has not been listed yet. Segments
  // that follow each other may be joined into one that does not exist under that key.
  std::optional<StoreContents> View() const;
  // last: the revision up to which the archiver has stored, or skipped, the changes. key_id: of its
  // key; empty: it has none.
  LineCoverage CoverageOf(const StoreContents& view, const std::string& path,
                          const std::string& timeline, std::int64_t last,
                          const std::string& key_id) const;

 private:
  struct Listing {
    Status status{};
    std::optional<StoreContents> contents{};
    bool whole = false;  // false: `contents` has no lines
    std::string log{};
  };

  static Listing ListWhole(objectstore::ObjectStore& store, const std::string& folder,
                           snapshot::ArchiveTime now, std::chrono::milliseconds keep_for,
                           const StorePool* pool);
  static Listing ListBackups(objectstore::ObjectStore& store, const std::string& folder,
                             const std::vector<snapshot::Entry>& known);
  void Start(bool whole);
  void Take(Listing listing);
  void CheckKeys();

  objectstore::ObjectStore& store_;
  const io::Clock& clock_;
  const SurveyOptions options_;
  std::string folder_;
  std::optional<StoreContents> listed_;
  std::vector<ArchiveLine> added_;  // since the last whole listing began
  std::future<Listing> pending_;
  std::string problem_;  // of the last listing
  io::Clock::Instant whole_at_;
  std::optional<io::Clock::Instant> started_at_;  // of the last listing
  // Whether each key is available, by id. Only for backups from before `keys_since_`: a later one
  // may have a key that has not reached the archiver yet.
  std::map<std::string, bool> keys_;
  std::optional<snapshot::ArchiveTime> keys_since_;
  std::map<std::string, std::int64_t> lost_;  // see DiscardUpTo
};

}  // namespace quorate::backup::archive
