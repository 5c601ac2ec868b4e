// Backup contract: the variables, reasons and report fields that the operator and quoratectl share.
//
// The operator passes new settings as environment variables, because an older quoratectl refuses
// unknown flags. For the same reason every report field here is optional for its reader.
//
// Thread: constants and pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"

namespace quorate::backup_contract {

// Timeline: one history of a cluster. A restore, an undo and a quorum recovery each start a new
// one, which is live from `start` until the start of the next.
struct Timeline {
  std::string id{};      // unique in the cluster; 1 to 63 of a-z, 0-9 and "-"
  std::string parent{};  // the timeline that was live until `start`; empty: unknown
  std::string cause{};   // "Restore", "Undo", "QuorumRecovery", ...
  // RFC 3339. The previous timeline took its last write before this, and this one its first after.
  std::string start{};
  std::int64_t branch_revision = 0;  // the last revision that it inherited; 0: unknown
  std::string source{};              // location of the restored backup; empty: none

  bool operator==(const Timeline&) const = default;
};

// The timeline of a cluster that has never branched. It has no record.
inline constexpr const char* kInitialTimeline = "initial";

inline constexpr const char* kCauseRestore = "Restore";
inline constexpr const char* kCauseQuorumRecovery = "QuorumRecovery";

// A JSON object, and a JSON array of them. Errors: kInvalidArgument, naming the bad field.
std::string FormatTimeline(const Timeline& timeline);
std::string FormatTimelines(const std::vector<Timeline>& timelines);
Result<Timeline> ParseTimeline(std::string_view json);
Result<std::vector<Timeline>> ParseTimelines(std::string_view json);
bool IsTimelineId(std::string_view text);

// For `backup save` and `backup archive`: the cluster's recent timelines, oldest first, as
// FormatTimelines writes them. The command stores the records that the store lacks.
inline constexpr const char* kTimelinesVariable = "QUORATE_TIMELINES";
// For `backup verify`, `restore` and `put-back`: the same as --timeline.
inline constexpr const char* kSourceTimelineVariable = "QUORATE_SOURCE_TIMELINE";
// For `backup verify` and `restore`: "NAMESPACE/NAME" of the cluster that is to be restored. The
// report then names the newer one.
inline constexpr const char* kTargetClusterVariable = "QUORATE_TARGET_CLUSTER";
// For `backup verify` and `put-back`: the key of the object that records an EtcdRestore in the
// store, that EtcdRestore's UID, and whether it is approved.
inline constexpr const char* kRestoreReceiptVariable = "QUORATE_RESTORE_RECEIPT";
inline constexpr const char* kRestoreUidVariable = "QUORATE_RESTORE_UID";
inline constexpr const char* kRestoreApprovedVariable = "QUORATE_RESTORE_APPROVED";

// Reasons in a failure report. backup/snapshot/FORMAT.md lists all of them.
inline constexpr const char* kReasonInvalidArguments = "InvalidArguments";
inline constexpr const char* kReasonInvalidStore = "InvalidStore";
inline constexpr const char* kReasonStoreUnreachable = "StoreUnreachable";
inline constexpr const char* kReasonAccessDenied = "AccessDenied";
inline constexpr const char* kReasonBucketNotFound = "BucketNotFound";
inline constexpr const char* kReasonStoreFull = "StoreFull";
inline constexpr const char* kReasonStoreFailed = "StoreFailed";
inline constexpr const char* kReasonClockWrong = "ClockWrong";
inline constexpr const char* kReasonBackupNotFound = "BackupNotFound";
inline constexpr const char* kReasonBackupDamaged = "BackupDamaged";
inline constexpr const char* kReasonKeyMissing = "KeyMissing";
// Several timelines have the revision, or `latest` could mean several clusters.
inline constexpr const char* kReasonAmbiguousSource = "AmbiguousSource";
// The backup is intact, but not on the timeline of the restore point or of the archive.
inline constexpr const char* kReasonTimelineMismatch = "TimelineMismatch";

// Fields of a command's success report. All values are JSON strings.
inline constexpr const char* kTimelineField = "timeline";  // of the backup
// When the EtcdRestore of kRestoreReceiptVariable has run before.
inline constexpr const char* kRestoredAtField = "restoredAt";
// The target cluster's newest restore point, if it is later than what was restored: its base
// backup, revision and time.
inline constexpr const char* kNewerLocationField = "newerLocation";
inline constexpr const char* kNewerRevisionField = "newerRevision";
inline constexpr const char* kNewerTimeField = "newerTime";
// Of `backup save`: the newest backup of an earlier cluster with the same namespace and name, if
// this cluster does not continue that one's data.
inline constexpr const char* kEarlierClusterBackupField = "earlierClusterBackup";

// Fields of the archiver's /status, besides kTimelineField.
// True: no backup in the store leads to the end of the archive. Absent: not known yet.
inline constexpr const char* kNeedsBaseBackupField = "needsBaseBackup";
// The newest restorable ranges of all timelines, oldest first, as `backup moments` prints them:
// timeline, clusterId, from, until, firstRevision, lastRevision, and lastBackup, the location of
// the base backup from which lastRevision is restored.
inline constexpr const char* kRangesField = "ranges";

}  // namespace quorate::backup_contract
