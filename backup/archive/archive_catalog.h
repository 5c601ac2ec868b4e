// ArchiveCatalog: lists the objects of an archive and parses their names.
//
// A cluster's archive is stored next to its backups. It consists of lines: numbered sequences of
// segments, each of which records one unbroken history. ARCHIVE.md lists all object names.
//
//   <cluster's folder>/archive/<cluster id>-<line>/<first>-<last>-<from>-<until>   one segment
//   <cluster's folder>/archive/<cluster id>-<line>/current.json                    see Heartbeat
//
// A segment's name contains its revisions and times, so a listing is enough to plan a restore.
// Segments may overlap if two archivers were running; a revision then has the same changes in both.
// A new line starts with each new timeline, and when the archiver finds that the cluster's history
// was rolled back. A backup belongs to one line, and a restore changes lines only at a fork.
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
#include "backup/contract/folder_origin.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/catalog.h"

namespace quorate::backup::archive {

// The timestamp of a change may be this much later than the change itself. If the archiver was down
// for longer, that period is an UntimedSpan.
inline constexpr std::chrono::seconds kTimeTolerance{10};

// KeyRef: the encryption key that a backup or segment names. An empty id means "not encrypted".
struct KeyRef {
  std::string name{};
  std::string id{};

  auto operator<=>(const KeyRef&) const = default;
};

// StoredSegment: a segment in a listing. The object key is computed on demand, because an archive
// can have hundreds of thousands of segments.
struct StoredSegment {
  std::shared_ptr<const std::string> line_folder;
  std::int64_t first = 0;
  std::int64_t last = 0;
  snapshot::ArchiveTime from;  // as in SegmentHead
  snapshot::ArchiveTime until;
  std::uint64_t bytes = 0;
  std::shared_ptr<const KeyRef> encryption_key{};  // null: unknown; see segment_keys.h
  bool key_missing = false;                        // set by ExcludeKeys
  bool damaged = false;                            // set by MarkDamagedSegments

  std::string key() const;
  // True if the archiver was catching up, and the backlog continues in the next segment.
  bool partial() const { return until - from == std::chrono::milliseconds(1); }
  bool HasSameKey(const StoredSegment& other) const;  // also true if both keys are unknown
};

// Heartbeat: records that the cluster had no revision newer than `revision` at the time `at`. The
// archiver stores heartbeats while the cluster is idle, because segments only exist for changes.
struct Heartbeat {
  std::int64_t revision = 0;
  snapshot::ArchiveTime at;
  std::optional<snapshot::ArchiveTime> since{};  // when the line started; nullopt: unknown
  std::int64_t auth_revision = 0;                // revision of users and roles; 0: unknown

  bool operator==(const Heartbeat&) const = default;
};

// UntimedSpan: a period in which the archiver was down. The changes up to `revision` were made in
// it. Each can be restored by revision, but no time strictly between `from` and `until` can.
struct UntimedSpan {
  std::int64_t revision = 0;
  snapshot::ArchiveTime from;
  snapshot::ArchiveTime until;

  auto operator<=>(const UntimedSpan&) const = default;
};

// ForkMarker: at the time `at`, the cluster's history was that of an earlier line up to `revision`.
struct ForkMarker {
  std::int64_t revision = 0;
  std::int64_t line = 0;  // of the same cluster ID
  snapshot::ArchiveTime at;

  auto operator<=>(const ForkMarker&) const = default;
};

struct ArchiveLine {
  std::string folder;  // the cluster's folder, which also holds its backups
  std::uint64_t cluster = 0;
  std::uint32_t line = 1;
  std::string label;  // the timeline on which the line started; empty in archives of 0.2.0
  std::string timeline = backup_contract::kInitialTimeline;  // set by SplitByTimeline
  std::vector<StoredSegment> segments;                       // by first, then last revision
  std::optional<Heartbeat> heartbeat;                        // the newest
  std::vector<Heartbeat> marks;  // heartbeats stored as markers (see PutHeartbeat), oldest first
  std::vector<UntimedSpan> untimed;
  std::vector<std::int64_t> key_changes;  // first revisions of segments with a new encryption key
  std::vector<ForkMarker> forks;
  // Those of its folder; nullopt: they were not read, or the folder does not name them all.
  std::optional<std::vector<backup_contract::FolderPosition>> ancestors{};

  std::string path() const;  // the folder of the line's objects
  // The time from which the line has all changes; nullopt: the line is empty.
  std::optional<snapshot::ArchiveTime> begin() const;
  snapshot::ArchiveTime end() const;  // the latest time that the line covers
  std::int64_t last() const;          // the newest revision in it; 0: none
  bool Contains(std::int64_t revision) const;
  // Whether a restore can check that the next revision continues a backup of `revision`. It cannot
  // if the segment that ends there has a missing key, unless a key-change marker shows that the
  // next segment has a RevisionDigest.
  bool CanVerifyAfter(std::int64_t revision) const;
};

std::string FolderOfArchive(const std::string& folder);
std::string FolderOfLine(const std::string& folder, std::uint64_t cluster, std::uint32_t line);
// Returns an empty line for this path, or nullopt if the path is not a line's folder.
std::optional<ArchiveLine> ParseLineFolder(const std::string& path);

// Keys of a line's objects; `path` is as FolderOfLine returns it.
std::string KeyOf(const std::string& folder, const SegmentHead& head);
std::string KeyOfHeartbeat(const std::string& path);
std::string KeyOfMark(const std::string& path, const Heartbeat& mark);
std::string KeyOfUntimed(const std::string& path, const UntimedSpan& span);
std::string KeyOfKeyChange(const std::string& path, std::int64_t revision);
std::string KeyOfFork(const std::string& path, const ForkMarker& fork);
std::string KeyOfLabel(const std::string& path, const std::string& timeline);
// nullopt: the object is not a segment.
std::optional<StoredSegment> ParseSegmentName(std::string_view name);

std::string ToJson(const Heartbeat& heartbeat);
// Overwrites current.json. If the store refuses that, as a write-once bucket does, stores a
// uniquely named marker instead. Returns the object key.
Result<std::string> PutHeartbeat(objectstore::ObjectStore& store, const std::string& path,
                                 const Heartbeat& heartbeat);
// Reads current.json or a heartbeat marker. Returns nullopt if the object is something else,
// missing or damaged.
Result<std::optional<Heartbeat>> ReadHeartbeat(objectstore::ObjectStore& store,
                                               const std::string& key);
// Stores a marker: an object whose name carries all of its information.
Status PutMarker(objectstore::ObjectStore& store, const std::string& key);

// LineCollector: groups the objects of a listing into lines.
class LineCollector {
 public:
  // Ignores objects that do not belong to an archive.
  void Add(const objectstore::ObjectInfo& object);
  // Reads each current.json. The lines are ordered by folder, cluster and number.
  Result<std::vector<ArchiveLine>> Finish(objectstore::ObjectStore& store);

 private:
  struct Found {
    std::optional<ArchiveLine> line;  // nullopt: not a line's folder
    std::shared_ptr<const std::string> path;
    bool has_current = false;
  };

  std::map<std::string, Found> found_;  // by path
};

// All lines below `folder` ("": in the whole store).
Result<std::vector<ArchiveLine>> ListArchive(objectstore::ObjectStore& store,
                                             const std::string& folder);

// Merges lines that have the same path, and sorts them like LineCollector. Pure.
std::vector<ArchiveLine> MergeLines(std::vector<ArchiveLine> lines);

}  // namespace quorate::backup::archive
