// ArchiveSurvey: tracks which ranges of an archiver's store can be restored, and deletes expired
// segments.
//
// Every hour it lists the cluster's whole folder and trims the archive. In between it lists only
// backups, timelines and damage markers, and the archiver reports what it stores. With a pool,
// listings run on another thread, because listing a large archive takes minutes. After each listing
// it checks that the encryption keys are still available.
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
#include <set>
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
  KeyCheck is_usable{};                   // empty: keys are not checked
  std::function<void(const std::string&)> log{};
  FindKey find_key{};
};

// LineCoverage: how much of the line that an archiver writes can be used.
struct LineCoverage {
  std::int64_t first_revision = 0;        // start of its gap-free end; 0: it has no segment
  const snapshot::Entry* base = nullptr;  // the newest base backup of its end, in the view
};

class ArchiveSurvey {
 public:
  // `key` is the archiver's own encryption key.
  ArchiveSurvey(objectstore::ObjectStore& store, const io::Clock& clock, KeyRef key,
                SurveyOptions options)
      : store_(store), clock_(clock), options_(std::move(options)), key_(std::move(key)) {}

  // Collects a finished listing, and starts the next one if it is due. With `urgent`, a base backup
  // is expected, so backups are listed more often.
  void Tick(const std::string& folder, bool urgent);
  // The folders from before the cluster was re-created. They are listed with its own.
  void SetEarlierFolders(const std::vector<std::string>& folders);
  // Makes the next Tick list backups and timelines.
  void Expire() { started_at_.reset(); }
  // The archiver has stored the objects of this line.
  void Add(ArchiveLine stored);
  // The archiver's key has changed, and the old one may be gone.
  void ChangeKey(KeyRef key);
  // The line's segments up to this revision end with a damaged one.
  void DiscardUpTo(const std::string& path, std::int64_t revision) { lost_[path] = revision; }

  // The cluster's revision of users and roles; 0: unknown.
  void NoteAuthRevision(std::uint64_t revision);
  // False if users or roles are known to have changed since this backup.
  bool HasCurrentUsers(const snapshot::Entry& backup);

  // Whether the store has the record of a later timeline than this one.
  bool HasTimelineAfter(const std::string& timeline) const;
  // The restorable content of the store; nullopt: it has not been listed yet. Consecutive segments
  // may be merged into one, for which no object exists.
  std::optional<StoreContents> View() const;
  // The recovery ranges of a view, which may begin in an earlier folder.
  std::vector<RecoveryRange> RangesOf(StoreContents view) const;
  // `last` is the revision up to which the archiver has stored, or skipped, the changes.
  LineCoverage CoverageOf(const StoreContents& view, const std::string& path,
                          const std::string& timeline, std::int64_t last) const;

 private:
  struct Listing {
    Status status{};
    std::optional<StoreContents> contents{};
    bool whole = false;  // false: `contents` has no lines
    std::string log{};
    StoreContents earlier{};
  };

  static Listing ListWhole(objectstore::ObjectStore& store, const std::string& folder,
                           snapshot::ArchiveTime now, const SurveyOptions& options);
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
  std::vector<std::string> earlier_folders_;
  StoreContents earlier_;
  std::vector<ArchiveLine> added_;  // since the last whole listing began
  std::future<Listing> pending_;
  std::string problem_;  // of the last listing
  io::Clock::Instant whole_at_;
  std::optional<io::Clock::Instant> started_at_;  // of the last listing
  KeyRef key_;
  std::set<KeyRef> missing_keys_;
  // When key_ was first checked. A later backup may have a newer key that has not reached the
  // archiver yet, so its key is not checked.
  std::optional<snapshot::ArchiveTime> keys_since_;
  std::map<std::string, std::int64_t> lost_;  // see DiscardUpTo
  std::uint64_t auth_revision_ = 0;
  snapshot::ArchiveTime auth_changed_at_;  // when a change of it was last seen
  snapshot::Entry opened_;                 // the last backup whose sealed manifest was read
};

}  // namespace quorate::backup::archive
