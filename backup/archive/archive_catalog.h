// ArchiveCatalog: the objects of an archive, and what their names say.
//
// The archive of a cluster stands beside its backups, in lines (ARCHIVE.md has all names):
//
//   <cluster's folder>/archive/<cluster id>-<line>/<first>-<last>-<from>-<until>   one segment
//   <cluster's folder>/archive/<cluster id>-<line>/current.json                    see Heartbeat
//
// Names say which revisions and times a segment has, so a listing is enough to plan a restore.
// Segments may overlap, because two archivers may have been at work; the same revision has the same
// changes in both. A new line begins with a new timeline, and when the archiver finds that the
// cluster's history went back. A backup belongs to one line, and nothing leads from one line to
// another.
//
// Thread: one.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "backup/archive/archive_segment.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/catalog.h"

namespace quorate::backup::archive {

// A change may be dated this much later than it was made. If the archiver was away for longer, the
// times in between are an UntimedSpan span.
inline constexpr std::chrono::seconds kTimeTolerance{10};

// StoredSegment: does not hold its key, because an archive has hundreds of thousands of them.
struct StoredSegment {
  std::shared_ptr<const std::string> line_folder;
  std::int64_t first = 0;
  std::int64_t last = 0;
  snapshot::ArchiveTime from;  // as in SegmentHead
  snapshot::ArchiveTime until;
  std::uint64_t bytes = 0;

  std::string key() const;
  // The archiver was catching up, and the changes that it had missed go on in the next segment.
  bool partial() const { return until - from == std::chrono::milliseconds(1); }
};

// Confirmed: a time at which the cluster had no newer revision than this. It is stored while
// nothing changes, because segments are stored only for changes.
struct Heartbeat {
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
  std::optional<snapshot::ArchiveTime> since{};  // when its line began; nullopt: not known
  std::int64_t auth_revision = 0;                // of users and roles; 0: not known

  bool operator==(const Heartbeat&) const = default;
};

// Untimed: a span in which the archiver was away. The changes up to `revision` were made within it,
// so each of them can be restored, but no time strictly between `from` and `until`.
struct UntimedSpan {
  std::int64_t revision = 0;
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;

  auto operator<=>(const UntimedSpan&) const = default;
};

struct ArchiveLine {
  std::string folder;  // the cluster's, where its backups are too
  std::uint64_t cluster = 0;
  std::uint32_t line = 1;
  std::string label;  // the timeline on which it began; empty in archives of 0.2.0
  std::string timeline = backup_contract::kInitialTimeline;  // set by SplitByTimeline
  std::vector<StoredSegment> segments;                       // by first, then last revision
  std::optional<Heartbeat> heartbeat;                        // the newest
  std::vector<Heartbeat> marks;  // those with a name of their own (PutHeartbeat), oldest first
  std::vector<UntimedSpan> untimed;

  std::string path() const;  // where its objects are
  // Since when it knows all changes; nullopt: it is empty.
  std::optional<snapshot::ArchiveTime> begin() const;
  snapshot::ArchiveTime end() const;  // the latest time that it knows
  std::int64_t last() const;          // the newest revision in it; 0: none
};

std::string FolderOfArchive(const std::string& folder);
std::string FolderOfLine(const std::string& folder, std::uint64_t cluster, std::uint32_t line);
// The empty line that has this path; nullopt: it is not that of a line.
std::optional<ArchiveLine> ParseLineFolder(const std::string& path);

// Keys of a line's objects; `path` is as FolderOfLine returns it.
std::string KeyOf(const std::string& folder, const SegmentHead& head);
std::string KeyOfHeartbeat(const std::string& path);
std::string KeyOfMark(const std::string& path, const Heartbeat& mark);
std::string KeyOfUntimed(const std::string& path, const UntimedSpan& span);
std::string KeyOfLabel(const std::string& path, const std::string& timeline);
// nullopt: the object is not a segment.
std::optional<StoredSegment> ParseSegmentName(std::string_view name);

std::string ToJson(const Heartbeat& heartbeat);
// Replaces current.json. Where the store refuses that, as a write-once bucket does, it stores a
// mark with a name of its own. Returns the key.
Result<std::string> PutHeartbeat(objectstore::ObjectStore& store, const std::string& path,
                                 const Heartbeat& heartbeat);
// Reads current.json or a mark. nullopt: the object is something else, is gone, or is damaged.
Result<std::optional<Heartbeat>> ReadHeartbeat(objectstore::ObjectStore& store,
                                               const std::string& key);
// Stores an object whose name is all that it says: a label or an UntimedSpan span.
Status PutMarker(objectstore::ObjectStore& store, const std::string& key);

// LineCollector: makes lines of the objects of a listing.
class LineCollector {
 public:
  // Ignores objects that are not of an archive.
  void Add(const objectstore::ObjectInfo& object);
  // Reads each current.json. The lines are ordered by folder, cluster and number.
  Result<std::vector<ArchiveLine>> Finish(objectstore::ObjectStore& store);

 private:
  struct Found {
    std::optional<ArchiveLine> line;  // nullopt: the folder is not that of a line
    std::shared_ptr<const std::string> path;
    bool has_current = false;
  };

  std::map<std::string, Found> found_;  // by path
};

// All lines below `folder` ("": in the whole store).
Result<std::vector<ArchiveLine>> ListArchive(objectstore::ObjectStore& store,
                                             const std::string& folder);

// Joins the lines that have the same path, and orders them as LineCollector does. Pure.
std::vector<ArchiveLine> MergeLines(std::vector<ArchiveLine> lines);

}  // namespace quorate::backup::archive
