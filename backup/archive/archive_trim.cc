#include "backup/archive/archive_trim.h"

#include <algorithm>
#include <limits>
#include <optional>

#include "backup/archive/origins.h"
#include "foundation/base/bytes.h"

namespace quorate::backup::archive {
namespace {

constexpr std::chrono::hours kKeptAnyway{24};

// Oldest: the bounds of the backups in a line's folder.
struct Oldest {
  std::optional<std::int64_t> revision;  // of the first backup of the line's cluster
  // the time of the newest backup of any cluster in the folder
  std::optional<snapshot::ArchiveTime> later;
};

Oldest OldestOf(const std::vector<snapshot::Entry>& entries, const ArchiveLine& line) {
  Oldest oldest;
  for (const snapshot::Entry& entry : entries) {
    if (line.folder != snapshot::FolderAbove(entry.location)) continue;
    // An unreadable manifest could belong to any cluster.
    const bool unknown = !entry.problem.empty();
    if (!unknown)
      oldest.later =
          std::max(oldest.later.value_or(snapshot::ArchiveTime{}), snapshot::CreatedAt(entry));
    const bool own =
        entry.timeline == line.timeline && entry.manifest.cluster_id == ToHex(line.cluster);
    if (!unknown && !own) continue;
    const std::int64_t revision =
        unknown ? snapshot::RevisionInName(entry.location) : entry.manifest.revision;
    oldest.revision = std::min(oldest.revision.value_or(revision), revision);
  }
  return oldest;
}

// Whether every backup is newer than the segment.
bool IsOlder(const StoredSegment& segment, const Oldest& oldest, snapshot::ArchiveTime now) {
  if (segment.until + kKeptAnyway > now || !oldest.later) return false;
  return oldest.revision ? segment.last < *oldest.revision : segment.until < *oldest.later;
}

// Returns the first revision of the line that a restore to a time after `cutoff` needs. Such a
// restore starts at a backup taken after the cutoff, or at the newest one before it.
std::int64_t FirstNeeded(const std::vector<snapshot::Entry>& entries,
                         const std::vector<ArchiveLine>& lines, const ArchiveLine& line,
                         snapshot::ArchiveTime cutoff) {
  std::int64_t since = std::numeric_limits<std::int64_t>::max();  // of the later backups
  const snapshot::Entry* base = nullptr;    // this line's newest backup before the cutoff
  const snapshot::Entry* newest = nullptr;  // the same, of any line
  const auto take = [](const snapshot::Entry& entry, const snapshot::Entry*& best) {
    // Breaks ties within one second like ChooseRestorePlan.
    if (best == nullptr || snapshot::CreatedAt(*best) <= snapshot::CreatedAt(entry)) best = &entry;
  };
  for (const snapshot::Entry& entry : entries) {
    const snapshot::ArchiveTime created = snapshot::CreatedAt(entry);
    if (line.folder != snapshot::FolderAbove(entry.location)) continue;
    if (entry.unreadable() && snapshot::TimeInName(entry.location) > cutoff) {
      since = std::min(since, snapshot::RevisionInName(entry.location));
    }
    if (!entry.problem.empty() || created == snapshot::ArchiveTime{}) continue;
    const bool own = LineOf(lines, entry) == &line;
    if (created > cutoff) {
      if (own) since = std::min(since, entry.manifest.revision);
      continue;
    }
    take(entry, newest);
    if (own) take(entry, base);
  }
  // The cluster had left this line before its newest backup was made.
  if (newest != base && line.end() < snapshot::CreatedAt(*newest)) return since;
  return base == nullptr ? 0 : std::min(since, base->manifest.revision);
}

bool HasBackupBy(const StoreContents& contents, const std::string& folder,
                 const std::string& timeline, snapshot::ArchiveTime time) {
  return std::ranges::any_of(contents.entries, [&](const snapshot::Entry& entry) {
    return entry.problem.empty() && entry.timeline == timeline &&
           snapshot::FolderAbove(entry.location) == folder && snapshot::CreatedAt(entry) <= time;
  });
}

// Until the live timeline has a base backup, anything may turn out to lead to its fork.
bool AwaitsBaseBackup(const StoreContents& contents, const std::string& folder) {
  const std::string live = snapshot::LiveTimeline(contents.timelines, folder).id;
  return live != backup_contract::kInitialTimeline &&
         !HasBackupBy(contents, folder, live, snapshot::ArchiveTime::max());
}

// Keeps what a restore to a time after `cutoff` replays across a fork.
void KeepForForks(const StoreContents& contents, snapshot::ArchiveTime cutoff,
                  std::vector<StoredSegment>& expired) {
  const auto keep = [&](const std::vector<StoredSegment>& chain) {
    if (chain.empty()) return;
    std::erase_if(expired, [&](const StoredSegment& segment) {
      return segment.last >= chain.front().first && segment.first <= chain.back().last &&
             *segment.line_folder == *chain.front().line_folder;
    });
  };
  for (const Origin& origin : FindOrigins(contents)) {
    if (!origin.forked() || HasBackupBy(contents, origin.folder, origin.timeline, cutoff)) continue;
    const SegmentChain own = origin.Chain();
    if (own.until < cutoff) continue;
    keep(own.segments);
    for (const InheritedChanges& changes : origin.inherited) keep(changes.segments);
  }
}

// Also removes the deleted segments from `lines`. `expired` must be in the order of the lines.
Status DeleteSegments(objectstore::ObjectStore& store, const std::vector<StoredSegment>& expired,
                      std::vector<ArchiveLine>& lines, const std::function<bool()>& cancelled) {
  Status result;
  auto next = expired.begin();
  for (ArchiveLine& line : lines) {
    std::vector<StoredSegment> kept;
    for (const StoredSegment& segment : line.segments) {
      const bool due = result.ok() && next != expired.end() && next->first == segment.first &&
                       next->key() == segment.key();
      if (due) {
        ++next;
        result = cancelled && cancelled() ? Status(Error{Code::kCancelled, "interrupted"})
                                          : store.Delete(segment.key());
      }
      if (due && result.ok() && segment.damaged)
        snapshot::ClearDamage(store, line.folder, segment.key());
      if (!due || !result.ok()) kept.push_back(segment);
    }
    line.segments = std::move(kept);
  }
  return result;
}

Status DeleteOutdatedMarkers(objectstore::ObjectStore& store, const std::vector<ArchiveLine>& lines,
                             const std::function<bool()>& cancelled) {
  for (const ArchiveLine& line : lines) {
    for (const Heartbeat& mark : line.marks) {
      if (cancelled && cancelled()) return {};
      if (mark != line.heartbeat) TRY(store.Delete(KeyOfMark(line.path(), mark)));
    }
  }
  for (const ArchiveLine& line : MergeLines(lines)) {
    for (const UntimedSpan& span : line.untimed) {
      if (line.segments.empty() || span.revision >= line.segments.front().first) break;
      TRY(store.Delete(KeyOfUntimed(line.path(), span)));
    }
    for (const std::int64_t revision : line.key_changes) {
      if (line.segments.empty() || revision >= line.segments.front().first) break;
      TRY(store.Delete(KeyOfKeyChange(line.path(), revision)));
    }
  }
  return {};
}

}  // namespace

std::vector<StoredSegment> ExpiredSegments(const StoreContents& contents, snapshot::ArchiveTime now,
                                           std::chrono::milliseconds keep_for) {
  const std::vector<snapshot::Entry>& entries = contents.entries;
  const std::vector<ArchiveLine>& lines = contents.lines;
  std::vector<StoredSegment> expired;
  for (const ArchiveLine& line : lines) {
    if (AwaitsBaseBackup(contents, line.folder)) continue;
    const Oldest oldest = OldestOf(entries, line);
    const std::int64_t first =
        keep_for.count() == 0 ? 0 : FirstNeeded(entries, lines, line, now - keep_for);
    // The newest segment is kept, because an archiver compares it with the cluster. The first one
    // is kept unless a heartbeat records when the line started, because that time determines which
    // backups belong to the line.
    const std::int64_t last = line.last();
    const bool dated = line.heartbeat && line.heartbeat->since;
    for (const StoredSegment& segment : line.segments) {
      const bool has_role = segment.last == last || (!dated && &segment == &line.segments.front());
      const bool outdated = segment.last < first && !has_role;
      if (outdated || IsOlder(segment, oldest, now)) expired.push_back(segment);
    }
  }
  KeepForForks(contents, keep_for.count() == 0 ? snapshot::ArchiveTime{} : now - keep_for, expired);
  return expired;
}

std::set<std::string> BackupsForForks(const StoreContents& contents) {
  std::set<std::string> locations;
  for (const Origin& origin : FindOrigins(contents)) {
    if (origin.forked() && AwaitsBaseBackup(contents, origin.folder))
      locations.insert(origin.backup->location);
  }
  return locations;
}

Result<std::size_t> TrimArchive(objectstore::ObjectStore& store, StoreContents& contents,
                                snapshot::ArchiveTime now, std::chrono::milliseconds keep_for,
                                const std::function<bool()>& cancelled) {
  const std::vector<StoredSegment> expired = ExpiredSegments(contents, now, keep_for);
  TRY(DeleteSegments(store, expired, contents.lines, cancelled));
  // Markers are tiny, and a write-once bucket refuses to delete the recent ones.
  static_cast<void>(DeleteOutdatedMarkers(store, contents.lines, cancelled).ok());
  return expired.size();
}

}  // namespace quorate::backup::archive
