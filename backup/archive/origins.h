// Origins: the states from which a restore can replay a timeline's archive.
//
// An origin is a base backup, or the fork of a timeline if its parent can be restored up to there.
// So a new timeline is restorable before it has a base backup of its own. Likewise, the archive of
// a cluster that was re-created on its volumes starts from the end of the earlier folder's.
//
// Ownership: forks and origins point into the StoreContents.
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "backup/archive/store_contents.h"

namespace quorate::backup::archive {

// Which backups and segments count.
enum class Usable : std::uint8_t {
  kIntact,
  kAll,  // also those that are marked as damaged, or whose key is missing
};

// SegmentChain: a gap-free sequence of segments that starts at some revision.
struct SegmentChain {
  std::vector<StoredSegment> segments;  // consecutive segments touch or overlap
  std::int64_t last = 0;
  snapshot::ArchiveTime until;     // all changes up to this time are included
  std::int64_t auth_revision = 0;  // from a heartbeat after the last segment; 0: unknown
};
// Returns the changes of the line after a backup with this revision and time. The first segment
// also contains that revision, if any does. The chain ends before a segment that is not usable,
// and before one that a restore could not check against the backup.
SegmentChain ChainFrom(const ArchiveLine& line, std::int64_t revision, snapshot::ArchiveTime at,
                       Usable usable = Usable::kIntact);

// Fork: where a timeline leaves its parent. A restore records that. After a recovery or an undo,
// the archiver marks it (recorded_fork.h).
struct Fork {
  const snapshot::StoredTimeline* timeline = nullptr;
  const ArchiveLine* line = nullptr;  // null: the timeline has no archive
  std::string parent_timeline{};
  const ArchiveLine* parent_line = nullptr;  // null after a restore
  std::int64_t branch = 0;                   // the last inherited revision
  std::int64_t start = 0;                    // the same state's revision on the new timeline
  snapshot::ArchiveTime at{};                // times can be restored from here on

  bool HasParent(const std::string& folder, const std::string& id) const;
};

// Parents first.
std::vector<Fork> FindForks(const StoreContents& contents);

// The line of an earlier folder at whose end `line` starts; nullptr: none.
const ArchiveLine* FindContinuedLine(const std::vector<ArchiveLine>& lines,
                                     const ArchiveLine& line);

// InheritedChanges: what a restore replays of an earlier timeline or folder.
struct InheritedChanges {
  std::string timeline;
  std::vector<StoredSegment> segments;
  std::int64_t branch = 0;  // this and the next as in Fork
  std::int64_t start = 0;
};

struct Origin {
  const snapshot::Entry* backup = nullptr;
  std::string folder{};
  std::string cluster_id{};  // hexadecimal; empty: unknown
  std::string timeline{};
  const ArchiveLine* line = nullptr;  // null: there is no archive
  std::int64_t revision = 0;
  snapshot::ArchiveTime at{};
  std::vector<InheritedChanges> inherited{};  // from the backup to the fork, oldest first
  bool is_dead_end = false;                   // its line cannot be replayed

  bool forked() const { return !inherited.empty(); }
  bool continues() const { return forked() && inherited.back().timeline == timeline; }
  std::int64_t last_in_snapshot() const { return forked() ? 0 : backup->manifest.last_revision; }
  SegmentChain Chain(Usable usable = Usable::kIntact) const;
};

// The forks, then the backups, each oldest first. None is in a foreign folder.
std::vector<Origin> FindOrigins(const StoreContents& contents, Usable usable = Usable::kIntact);

}  // namespace quorate::backup::archive
