// ArchivePosition: where an archiver continues: at the end of a line, or at the start of a new one.
//
// Thread: one.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "backup/archive/archive_catalog.h"
#include "backup/archive/archive_object.h"
#include "backup/archive/followed_member.h"
#include "backup/snapshot/timeline.h"

namespace quorate::backup::archive {

struct PastChange {
  bool deleted = false;
  std::string record;

  bool operator==(const PastChange&) const = default;
};

struct ArchivePosition {
  std::uint64_t cluster = 0;
  std::uint32_t line = 1;
  std::uint32_t next_line = 2;  // no line has this number or a higher one
  std::string timeline{};
  snapshot::ArchiveTime since{};        // when the line started
  std::int64_t last = 0;                // the changes up to this revision have been read
  snapshot::ArchiveTime known_until{};  // there was no later change up to this time
  std::vector<PastChange> tail{};       // the changes of revision `last`; empty: unknown
  bool is_new = false;                  // nothing of this line is stored yet
  // A new line tries to read the history up to this revision, from before its start. It is not a
  // gap if that part has been compacted.
  std::int64_t optional_until = 0;
  std::optional<KeyRef> last_key{};  // of the line's last segment; nullopt: none, or unknown
  std::int64_t last_stored = 0;      // the last revision of that segment; 0: unknown
  std::string fork_point{};          // as in SegmentHead
};

// Resumed: the end of the newest line.
struct Resumed {
  std::optional<ArchivePosition> position{};  // nullopt: the current timeline has no line yet
  std::uint32_t next_line = 1;
  Status last_segment{};  // why the last segment could not be read: damage or a missing key
};

// Lists only the ends of lines, so its cost does not grow with the archive. Errors: the store's.
Result<Resumed> ResumeLine(objectstore::ObjectStore& store, const std::string& folder,
                           const snapshot::Timelines& timelines, const ClusterState& state,
                           const FindKey& find_key);

// The cluster's lines, newest first, each with at least its segments from this revision on.
Result<std::vector<ArchiveLine>> ListLineEnds(objectstore::ObjectStore& store,
                                              const std::string& folder, std::uint64_t cluster,
                                              std::int64_t from_revision);

// EarlierArchive: what the cluster archived before it was re-created on its volumes.
struct EarlierArchive {
  std::vector<std::string> folders{};
  std::int64_t last = 0;  // 0: nothing
  snapshot::ArchiveTime end{};
  std::string last_folder{};  // which has `last`
};

// Looks for the cluster's timeline in the earlier folders of its name. Errors: transient ones.
Result<EarlierArchive> FindEarlierArchive(objectstore::ObjectStore& store,
                                          const std::string& folder,
                                          const backup_contract::FolderOrigin& origin,
                                          const std::string& timeline, const ClusterState& state);

// Returns the position of a new line whose first segment contains `revision`, which the cluster had
// at the time `at`. A restore compares that revision with its base backup. Pure.
ArchivePosition NewLine(std::uint64_t cluster, std::uint32_t line, const std::string& timeline,
                        std::int64_t revision, snapshot::ArchiveTime at);

}  // namespace quorate::backup::archive
