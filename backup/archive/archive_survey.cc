#include "backup/archive/archive_survey.h"

#include <algorithm>
#include <utility>

#include "backup/archive/archive_trim.h"
#include "backup/archive/inherited_history.h"
#include "backup/archive/segment_keys.h"
#include "backup/contract/failure.h"

namespace quorate::backup::archive {
namespace {

constexpr std::chrono::hours kWholeListingInterval{1};
constexpr std::chrono::seconds kBackupListingInterval{60};
constexpr std::chrono::seconds kUrgentListingInterval{10};

// Merges consecutive segments with the same key, so that a month of them takes little memory.
// Partial ones stay separate, because SplitByTimeline needs them. So do damaged ones, and those
// with which the archiver had caught up, which FindForks needs.
void JoinSegments(ArchiveLine& line) {
  std::vector<StoredSegment> joined;
  for (const StoredSegment& segment : line.segments) {
    const bool caught_up = joined.size() < 2 || joined[joined.size() - 2].partial();
    if (caught_up || segment.damaged || joined.back().damaged ||
        joined.back().last + 1 != segment.first || joined.back().partial() || segment.partial() ||
        !joined.back().HasSameKey(segment)) {
      joined.push_back(segment);
      continue;
    }
    joined.back().last = segment.last;
    joined.back().until = std::max(joined.back().until, segment.until);
  }
  line.segments = std::move(joined);
  line.marks = std::vector<Heartbeat>();
}

void AppendContents(const StoreContents& more, StoreContents& contents) {
  std::ranges::copy(more.entries, std::back_inserter(contents.entries));
  std::ranges::copy(more.lines, std::back_inserter(contents.lines));
  std::ranges::copy(more.timelines, std::back_inserter(contents.timelines));
}

// A folder that cannot be read only makes the reported ranges shorter.
StoreContents ListEarlier(objectstore::ObjectStore& store, const std::vector<std::string>& folders,
                          const SurveyOptions& options) {
  const auto cancelled = [&] { return options.pool != nullptr && options.pool->stopping(); };
  StoreContents earlier;
  for (const std::string& folder : folders) {
    auto contents = ReadContents(store, folder, {.cancelled = cancelled});
    if (!contents.ok() || (options.is_usable && !ReadSegmentKeys(store, contents->lines).ok()))
      continue;
    for (ArchiveLine& line : contents->lines) JoinSegments(line);
    AppendContents(*contents, earlier);
  }
  return earlier;
}

}  // namespace

void ArchiveSurvey::SetEarlierFolders(const std::vector<std::string>& folders) {
  if (std::exchange(earlier_folders_, folders) != folders) folder_.clear();  // Tick starts again
}

void ArchiveSurvey::Tick(const std::string& folder, bool urgent) {
  if (folder != folder_) {
    folder_ = folder;
    listed_.reset();
    pending_ = {};
    whole_at_ = {};
    started_at_.reset();
  }
  if (pending_.valid()) {
    if (pending_.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return;
    Take(pending_.get());
  }
  const auto now = clock_.Now();
  const auto interval = urgent || !listed_ ? kUrgentListingInterval : kBackupListingInterval;
  if (folder_.empty() || (started_at_ && now < *started_at_ + interval)) return;
  started_at_ = now;
  Start(!listed_ || now >= whole_at_);
}

void ArchiveSurvey::Start(bool whole) {
  if (whole && listed_) {
    std::ranges::move(added_, std::back_inserter(listed_->lines));
    listed_->lines = MergeLines(std::move(listed_->lines));
  }
  if (whole) added_.clear();
  const auto now = std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow());
  auto job = [whole, now, folder = folder_, options = options_, earlier = earlier_folders_,
              known = listed_ ? listed_->entries
                              : std::vector<snapshot::Entry>()](objectstore::ObjectStore& store) {
    if (!whole) return ListBackups(store, folder, known);
    Listing listing = ListWhole(store, folder, now, options);
    listing.earlier = ListEarlier(store, earlier, options);
    return listing;
  };
  if (options_.pool == nullptr) return Take(job(store_));
  pending_ = options_.pool->Submit(std::move(job));
}

ArchiveSurvey::Listing ArchiveSurvey::ListWhole(objectstore::ObjectStore& store,
                                                const std::string& folder,
                                                snapshot::ArchiveTime now,
                                                const SurveyOptions& options) {
  const StorePool* const pool = options.pool;
  const std::function<bool()> cancelled = [pool] { return pool != nullptr && pool->stopping(); };
  // The credentials may not allow this.
  static_cast<void>(store.DiscardUnfinished(FolderOfArchive(folder) + "/", now).ok());
  auto contents = ReadContents(store, folder, {.cancelled = cancelled});
  if (!contents.ok()) return {contents.error()};
  Listing listing{.whole = true};
  const auto deleted = TrimArchive(store, *contents, now, options.keep_for, cancelled);
  if (!deleted.ok()) {  // a store that does not allow deletions keeps everything
    listing.log = "old segments were not deleted: " + deleted.error().message;
  } else if (*deleted > 0) {
    listing.log = std::to_string(*deleted) + " old segments were deleted: no restore needs them";
  }
  if (options.is_usable) listing.status = ReadSegmentKeys(store, contents->lines);
  if (!listing.status.ok()) return listing;
  for (ArchiveLine& line : contents->lines) JoinSegments(line);
  listing.contents = std::move(contents).value();
  return listing;
}

ArchiveSurvey::Listing ArchiveSurvey::ListBackups(objectstore::ObjectStore& store,
                                                  const std::string& folder,
                                                  const std::vector<snapshot::Entry>& known) {
  auto entries = snapshot::ListOwn(store, folder, known);
  if (!entries.ok()) return {entries.error()};
  auto timelines = snapshot::ListTimelines(store, folder);
  if (!timelines.ok()) return {timelines.error()};
  const auto markers = snapshot::ListDamageMarkers(store, folder);
  if (!markers.ok()) return {markers.error()};
  StoreContents contents{std::move(entries).value(),
                         {},
                         std::move(timelines).value(),
                         snapshot::FindDamaged(store, *markers)};
  snapshot::MarkDamaged(contents.damaged, contents.entries);
  return {.contents = std::move(contents)};
}

void ArchiveSurvey::Take(Listing listing) {
  const std::string problem = listing.status.ok() ? "" : listing.status.error().message;
  if (!problem.empty() && problem != problem_) options_.log("cannot list the store: " + problem);
  problem_ = problem;
  if (!listing.log.empty()) options_.log(listing.log);
  if (!listing.contents) return;
  if (listing.whole) {
    whole_at_ = clock_.Now() + kWholeListingInterval;
    earlier_ = std::move(listing.earlier);
    missing_keys_.clear();
  } else if (listing.contents->timelines != listed_->timelines ||
             listing.contents->damaged != listed_->damaged) {
    // Joined segments may span the start of the new timeline, or a damaged segment.
    listed_.reset();
    started_at_.reset();
    return;
  } else {
    listing.contents->timelines = std::move(listed_->timelines);  // with their records
    listing.contents->lines = std::move(listed_->lines);
  }
  listed_ = std::move(listing.contents);
  CheckKeys();
}

void ArchiveSurvey::Add(ArchiveLine stored) {
  const auto known = std::ranges::find(added_, stored.path(), &ArchiveLine::path);
  if (known == added_.end()) {
    added_.push_back(std::move(stored));
    return;
  }
  std::vector<ArchiveLine> both;
  both.push_back(std::move(*known));
  both.push_back(std::move(stored));
  *known = std::move(MergeLines(std::move(both)).front());
}

void ArchiveSurvey::ChangeKey(KeyRef key) {
  key_ = std::move(key);
  missing_keys_.clear();
  keys_since_.reset();
  CheckKeys();
}

// A missing key is not looked up again until the next full listing, because a key command may take
// a long time to fail.
void ArchiveSurvey::CheckKeys() {
  if (!options_.is_usable || !listed_) return;
  if (!keys_since_) keys_since_ = std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow());
  std::set<KeyRef> keys = KeysOf({.lines = listed_->lines});
  keys.merge(KeysOf({.lines = added_}));
  keys.merge(KeysOf(earlier_));
  keys.insert(key_);
  for (const snapshot::Entry& entry : listed_->entries) {
    if (entry.problem.empty() && snapshot::CreatedAt(entry) <= *keys_since_) {
      keys.insert(KeyRefOf(entry));
    }
  }
  for (const KeyRef& key : keys) {
    if (!missing_keys_.contains(key) && !options_.is_usable(key)) missing_keys_.insert(key);
  }
}

void ArchiveSurvey::NoteAuthRevision(std::uint64_t revision) {
  if (auth_revision_ != 0 && revision > auth_revision_)
    auth_changed_at_ = std::chrono::floor<std::chrono::seconds>(clock_.WallNow());
  auth_revision_ = revision;
}

bool ArchiveSurvey::HasCurrentUsers(const snapshot::Entry& backup) {
  if (opened_.location != backup.location) {
    opened_ = backup;
    const auto open = [&]() -> Status {
      const auto key = TRY(options_.find_key(backup.manifest.key, backup.manifest.key_id));
      const std::string text =
          TRY(objectstore::Get(store_, backup.location + "/" + std::string(snapshot::kManifestName),
                               snapshot::kManifestBytesMax));
      opened_.manifest = TRY(snapshot::OpenManifest(text, key));
      return {};
    };
    const Status opened = backup.manifest.encrypted() && options_.find_key ? open() : Status();
    if (!opened.ok() && failure::IsTransient(opened.error())) opened_.location.clear();
  }
  const auto& auth = opened_.manifest.inventory.auth;
  return auth ? auth->revision >= auth_revision_ : snapshot::CreatedAt(backup) >= auth_changed_at_;
}

bool ArchiveSurvey::HasTimelineAfter(const std::string& timeline) const {
  return listed_ && snapshot::TimelineOf(listed_->timelines, folder_, timeline,
                                         snapshot::ArchiveTime::max()) != timeline;
}

std::optional<StoreContents> ArchiveSurvey::View() const {
  if (!listed_) return std::nullopt;
  StoreContents view = *listed_;
  view.lines.insert(view.lines.end(), added_.begin(), added_.end());
  view.lines = MergeLines(std::move(view.lines));
  for (ArchiveLine& line : view.lines) {
    const auto lost = lost_.find(line.path());
    if (lost == lost_.end()) continue;
    const std::int64_t revision = lost->second;
    std::erase_if(line.segments, [&](const StoredSegment& old) { return old.last <= revision; });
    for (StoredSegment& kept : line.segments) kept.first = std::max(kept.first, revision + 1);
  }
  view.lines = SplitByTimeline(std::move(view.lines), view.timelines);
  MarkDamagedSegments(view);
  ExcludeKeys(missing_keys_, view);
  AssignTimelines(view.entries, view.timelines);
  return view;
}

std::vector<RecoveryRange> ArchiveSurvey::RangesOf(StoreContents view) const {
  if (earlier_.lines.empty()) return FindRecoveryRanges(view);
  AppendContents(earlier_, view);
  ExcludeKeys(missing_keys_, view);
  return JoinInheritedRanges(FindRecoveryRanges(view), folder_);
}

LineCoverage ArchiveSurvey::CoverageOf(const StoreContents& view, const std::string& path,
                                       const std::string& timeline, std::int64_t last) const {
  LineCoverage coverage;
  const auto line = std::ranges::find_if(view.lines, [&](const ArchiveLine& part) {
    return part.timeline == timeline && part.path() == path;
  });
  if (line == view.lines.end()) return coverage;
  std::int64_t reached = 0;
  for (const StoredSegment& segment : line->segments) {
    if (segment.key_missing || segment.damaged) continue;
    if (reached == 0 || segment.first > reached + 1) coverage.first_revision = segment.first;
    reached = std::max(reached, segment.last);
  }
  if (reached < last) coverage.first_revision = 0;
  std::int64_t oldest_base = last;
  if (const std::int64_t first = coverage.first_revision; first != 0) {
    oldest_base = line->CanVerifyAfter(first - 1) ? first - 1 : first;
  }
  for (const snapshot::Entry& entry : view.entries) {
    // After a key change, a new base backup is needed so that the old key can be retired.
    const bool before_key_change = keys_since_ && entry.manifest.key_id != key_.id &&
                                   snapshot::CreatedAt(entry) <= *keys_since_;
    if (before_key_change || !entry.problem.empty() || entry.manifest.revision < oldest_base)
      continue;
    if (LineOf(view.lines, entry) == &*line) coverage.base = &entry;
  }
  return coverage;
}

}  // namespace quorate::backup::archive
