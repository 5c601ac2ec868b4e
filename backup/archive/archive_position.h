// ArchivePosition: where an archiver goes on: at the end of a line, or at the start of a new one.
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
  snapshot::ArchiveTime since{};        // when the line began
  std::int64_t last = 0;                // the changes up to this revision have been read
  snapshot::ArchiveTime known_until{};  // there was no later change up to this time
  std::vector<PastChange> tail{};       // the changes of revision `last`; empty: not known
  bool is_new = false;                  // the store has nothing of this line yet
  // A new line tries to read some history from before its start. If that is compacted, it is no
  // gap.
  std::int64_t optional_until = 0;
};

// Resumed: the end of the newest line.
struct Resumed {
  std::optional<ArchivePosition> position{};  // nullopt: the current timeline has no line yet
  std::uint32_t next_line = 1;
  Status last_segment{};  // why that could not be read: it is damaged, or its key is gone
};

// Lists only the ends of lines, so it takes no longer with a large archive. Errors: the store's.
Result<Resumed> ResumeLine(objectstore::ObjectStore& store, const std::string& folder,
                           const snapshot::Timelines& timelines, const ClusterState& state,
                           const FindKey& find_key);

// A line whose first segment has `revision`, which the cluster had at the time `at`. A restore
// compares that revision with its backup. Pure.
ArchivePosition NewLine(std::uint64_t cluster, std::uint32_t line, const std::string& timeline,
                        std::int64_t revision, snapshot::ArchiveTime at);

}  // namespace quorate::backup::archive
