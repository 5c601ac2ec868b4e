// Timelines: the records that say when a cluster's history branched.
//
//   <cluster's folder>/timelines/<start>-<id>.json
//
// A record is written once. Its name says when the timeline was live, and its content where a
// restore has forked it. The initial timeline has no record.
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

inline constexpr std::uint64_t kRecordBytesMax = 4U << 20U;
inline constexpr const char* kManifestsFolder = "manifests";  // see archive/cluster_manifests.h

struct StoredTimeline {
  std::string folder{};  // the cluster's
  ArchiveTime start{};
  std::string id = backup_contract::kInitialTimeline;
  std::uint64_t bytes = 0;             // 0: the store lacks the record
  backup_contract::Timeline record{};  // empty until it is read

  std::string key() const;
  // Compares only what a listing shows.
  bool operator==(const StoredTimeline& other) const {
    return key() == other.key() && bytes == other.bytes;
  }
};
using Timelines = std::vector<StoredTimeline>;

// nullopt: the object is not a timeline record.
std::optional<StoredTimeline> ParseTimelineKey(const std::string& key, std::uint64_t bytes = 0);
// Leaves the record empty if it is damaged or may not be read. Errors: transient ones of the store.
Status ReadRecord(objectstore::ObjectStore& store, StoredTimeline& timeline);
// Where a restore has forked the timeline, as "TIMELINE@REVISION"; empty: the record does not say.
std::string ForkPointOf(const backup_contract::Timeline& record);

// The records of the cluster that has this folder.
Result<Timelines> ListTimelines(objectstore::ObjectStore& store, const std::string& folder);

// Stores those of `given` that the store lacks, and returns all records of the cluster. Credentials
// that forbid listing or replacing are tolerated. Errors: the store's; kInvalidArgument for a start
// that is not a time.
Result<Timelines> RecordTimelines(objectstore::ObjectStore& store, const std::string& folder,
                                  const std::vector<backup_contract::Timeline>& given);

// Copies the origin, the timeline records, the closings and the cluster manifests that the
// destination lacks.
Status CopyRecords(objectstore::ObjectStore& from, const std::string& folder,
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
