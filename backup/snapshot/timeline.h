// Timelines: the records that say when a cluster's history branched.
//
//   <cluster's folder>/timelines/<start>-<id>.json
//
// A record is written once. Its name contains everything that a restore needs, so a listing is
// enough. The initial timeline has no record.
//
// Thread: one.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "backup/contract/contract.h"
#include "backup/objectstore/object_store.h"
#include "backup/snapshot/archive_time.h"

namespace quorate::backup::snapshot {

inline constexpr std::uint64_t kTimelineBytesMax = 16384;

struct StoredTimeline {
  std::string folder{};  // the cluster's
  ArchiveTime start{};
  std::string id = backup_contract::kInitialTimeline;

  std::string key() const;
  bool operator==(const StoredTimeline&) const = default;
};
using Timelines = std::vector<StoredTimeline>;

// nullopt: the object is not a timeline record.
std::optional<StoredTimeline> ParseTimelineKey(const std::string& key);

// The records of the cluster that has this folder.
Result<Timelines> ListTimelines(objectstore::ObjectStore& store, const std::string& folder);

// Stores those of `given` that the store lacks, and returns all records of the cluster. Credentials
// that forbid listing or replacing are tolerated. Errors: the store's; kInvalidArgument for a start
// that is not a time.
Result<Timelines> RecordTimelines(objectstore::ObjectStore& store, const std::string& folder,
                                  const std::vector<backup_contract::Timeline>& given);

// Copies the records that the destination lacks.
Status CopyTimelines(objectstore::ObjectStore& from, const std::string& folder,
                     objectstore::ObjectStore& to);

// The timeline that was live at this time.
StoredTimeline LiveTimeline(const Timelines& timelines, const std::string& folder,
                            ArchiveTime time = ArchiveTime::max());

// Returns the timeline of a backup or segment that was written at `time` and names `label` (empty:
// none). That is the later of the label and the live timeline, because a writer may not know about
// a branch yet, and its clock may be behind. A label without a record is trusted. Pure.
std::string TimelineOf(const Timelines& timelines, const std::string& folder,
                       const std::string& label, ArchiveTime time);

// The timeline that `--recovered-at` announces.
backup_contract::Timeline MakeRecoveryTimeline(ArchiveTime recovered_at);

}  // namespace quorate::backup::snapshot
