// Backup contract: every name that the operator and `quoratectl backup` must spell the same way:
// commands, flags, environment variables, failure reasons and report fields.
//
// These names are released API. The operator may run an older quoratectl, which refuses unknown
// flags, so it passes new settings as environment variables. For the same reason, a reader must
// treat every report field as optional.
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
  std::string source_timeline{};     // the timeline of branch_revision; empty: unknown
  std::int64_t start_revision = 0;   // its revision before its first write; 0: unknown
  // The cluster IDs of source_timeline and of parent, which tell one "initial" from another. They
  // are empty before release 0.6, and parent_cluster also if the cluster had no data before.
  std::string source_cluster{};
  std::string parent_cluster{};
  // Since release 0.7, the state from which a recovery, an undo or outdated volumes went on. They
  // keep its revisions. Release 0.6 would take the fields above for those of a restore.
  std::string fork_timeline{};
  std::string fork_cluster{};
  std::int64_t fork_revision = 0;  // 0 until the members have reported it

  bool operator==(const Timeline&) const = default;
};

// The timeline of a cluster that has never branched. It has no record.
inline constexpr const char* kInitialTimeline = "initial";

inline constexpr const char* kCauseRestore = "Restore";
inline constexpr const char* kCauseAdoption = "Adoption";  // of volumes that may be outdated
inline constexpr const char* kCauseQuorumRecovery = "QuorumRecovery";

// A JSON object, and a JSON array of them. Errors: kInvalidArgument, naming the bad field.
std::string FormatTimeline(const Timeline& timeline);
std::string FormatTimelines(const std::vector<Timeline>& timelines);
Result<Timeline> ParseTimeline(std::string_view json);
Result<std::vector<Timeline>> ParseTimelines(std::string_view json);
bool IsTimelineId(std::string_view text);

// Commands: `quoratectl backup COMMAND`.
inline constexpr const char* kBackupCommand = "backup";
inline constexpr const char* kSaveCommand = "save";
inline constexpr const char* kVerifyCommand = "verify";
inline constexpr const char* kRestoreCommand = "restore";
inline constexpr const char* kPutBackCommand = "put-back";
inline constexpr const char* kCopyCommand = "copy";
inline constexpr const char* kDeleteCommand = "delete";
inline constexpr const char* kArchiveCommand = "archive";
inline constexpr const char* kCheckCommand = "check";
inline constexpr const char* kCatalogCommand = "catalog";

// Flags, without their dashes. Every backup command accepts these.
inline constexpr const char* kEndpointsFlag = "endpoints";
inline constexpr const char* kTerminationLogFlag = "termination-log";
inline constexpr const char* kStoreFlag = "store";
inline constexpr const char* kS3EndpointFlag = "s3-endpoint";
inline constexpr const char* kS3RegionFlag = "s3-region";
inline constexpr const char* kS3CaFlag = "s3-ca";
inline constexpr const char* kS3AddressingFlag = "s3-addressing";
inline constexpr const char* kS3FipsFlag = "s3-fips";
inline constexpr const char* kS3DualstackFlag = "s3-dualstack";
inline constexpr const char* kS3SseFlag = "s3-sse";
inline constexpr const char* kS3SseKmsKeyIdFlag = "s3-sse-kms-key-id";
inline constexpr const char* kGcsEndpointFlag = "gcs-endpoint";
inline constexpr const char* kAzureEndpointFlag = "azure-endpoint";
inline constexpr const char* kInstanceMetadataFlag = "instance-metadata";
inline constexpr const char* kEncryptionKeysFlag = "encryption-keys";
inline constexpr const char* kEncryptionKeyFlag = "encryption-key";
inline constexpr const char* kAllowUnencryptedFlag = "allow-unencrypted";
inline constexpr const char* kUploadLimitFlag = "upload-limit";
inline constexpr const char* kCompressionLevelFlag = "compression-level";

// Flags of `save` and `archive`.
inline constexpr const char* kClusterNamespaceFlag = "cluster-namespace";
inline constexpr const char* kClusterNameFlag = "cluster-name";
inline constexpr const char* kClusterUidFlag = "cluster-uid";
inline constexpr const char* kRecoveredAtFlag = "recovered-at";
inline constexpr const char* kIntervalFlag = "interval";
inline constexpr const char* kKeepForFlag = "keep-for";
inline constexpr const char* kListenFlag = "listen";

// Flags of `verify`, `restore` and `put-back`.
inline constexpr const char* kTimeFlag = "time";
inline constexpr const char* kRevisionFlag = "revision";
inline constexpr const char* kChecksumOnlyFlag = "checksum-only";
inline constexpr const char* kSkipExistingFlag = "skip-existing";
inline constexpr const char* kDataDirFlag = "data-dir";
inline constexpr const char* kNameFlag = "name";
inline constexpr const char* kInitialClusterFlag = "initial-cluster";
inline constexpr const char* kInitialClusterTokenFlag = "initial-cluster-token";
inline constexpr const char* kInitialAdvertisePeerUrlsFlag = "initial-advertise-peer-urls";
inline constexpr const char* kBumpRevisionFlag = "bump-revision";
inline constexpr const char* kMarkCompactedFlag = "mark-compacted";
inline constexpr const char* kRangeFlag = "range";
inline constexpr const char* kBase64Flag = "base64";
inline constexpr const char* kDryRunFlag = "dry-run";
inline constexpr const char* kPlannedAtFlag = "planned-at";
inline constexpr const char* kOnlyMissingFlag = "only-missing";  // since 0.5
inline constexpr const char* kSkipLeasedFlag = "skip-leased";    // since 0.6

// The second store of `copy` and `archive`. --to is its --store. Its other flags and its variables
// are those of the first store with these prefixes.
inline constexpr const char* kToFlag = "to";
inline constexpr const char* kToFlagPrefix = "to-";
inline constexpr const char* kToVariablePrefix = "QUORATE_TO_";

// "--flag" and "--flag=value".
std::string Argument(std::string_view flag);
std::string Argument(std::string_view flag, std::string_view value);

// Credentials of a store. Most have the names that the providers' own tools use.
inline constexpr const char* kAwsAccessKeyIdVariable = "AWS_ACCESS_KEY_ID";
inline constexpr const char* kAwsSecretAccessKeyVariable = "AWS_SECRET_ACCESS_KEY";
inline constexpr const char* kAwsSessionTokenVariable = "AWS_SESSION_TOKEN";
inline constexpr const char* kGoogleCredentialsVariable = "GOOGLE_APPLICATION_CREDENTIALS";
inline constexpr const char* kAzureStorageKeyVariable = "AZURE_STORAGE_KEY";
inline constexpr const char* kAzureStorageSasTokenVariable = "AZURE_STORAGE_SAS_TOKEN";
inline constexpr const char* kAzureClientIdVariable = "AZURE_CLIENT_ID";
inline constexpr const char* kAzureTenantIdVariable = "AZURE_TENANT_ID";
inline constexpr const char* kAzureFederatedTokenFileVariable = "AZURE_FEDERATED_TOKEN_FILE";
inline constexpr const char* kS3AnonymousVariable = "QUORATE_S3_ANONYMOUS";
inline constexpr const char* kGcsTokenFileVariable = "QUORATE_GCS_TOKEN_FILE";

// A key command gets the key's name in this variable, and in place of this placeholder.
inline constexpr const char* kKeyNameVariable = "QUORATE_KEY_NAME";
inline constexpr const char* kKeyPlaceholder = "{key}";

// The flags of the second store, joined by the separator. `archive` copies to that store. The
// commands that read a backup fall back to it: at once if the first store lacks the backup, and
// from the RFC 3339 time in the second variable if the first store cannot be read.
inline constexpr const char* kSecondStoreVariable = "QUORATE_SECOND_STORE";
inline constexpr const char* kSecondStoreAfterVariable = "QUORATE_SECOND_STORE_AFTER";
inline constexpr char kSecondStoreSeparator = '|';

// For `backup save` before a restore: that restore's target, which the manifest records.
inline constexpr const char* kReturnsToVariable = "QUORATE_RETURNS_TO";
// For `backup archive`: "true" if the members may be stopped together with the archiver. After a
// signal, it then follows them for a few more seconds.
inline constexpr const char* kFollowShutdownVariable = "QUORATE_FOLLOW_SHUTDOWN";
// For `backup delete`: "true" if the cluster no longer exists, so no archiver can be running.
inline constexpr const char* kClusterGoneVariable = "QUORATE_CLUSTER_GONE";
// For `backup save` and `backup archive`: the cluster's recent timelines, oldest first, as
// FormatTimelines writes them. The command stores the records that the store lacks.
inline constexpr const char* kTimelinesVariable = "QUORATE_TIMELINES";
// For `backup verify`, `restore` and `put-back`: the same as --timeline.
inline constexpr const char* kSourceTimelineVariable = "QUORATE_SOURCE_TIMELINE";
// For `backup verify` and `restore`: "NAMESPACE/NAME" of the cluster that is to be restored. The
// report then names that cluster's newer restore point, if it has one.
inline constexpr const char* kTargetClusterVariable = "QUORATE_TARGET_CLUSTER";
// For `backup verify` and `put-back`: the key of the object that records an EtcdRestore in the
// store, that EtcdRestore's UID, and whether it is approved.
inline constexpr const char* kRestoreReceiptVariable = "QUORATE_RESTORE_RECEIPT";
inline constexpr const char* kRestoreUidVariable = "QUORATE_RESTORE_UID";
inline constexpr const char* kRestoreApprovedVariable = "QUORATE_RESTORE_APPROVED";
// For `backup verify` and `restore`: "true" if the operator will have no certificate for the
// restored members. If the backup has authentication enabled, the last variable must then be root's
// password in it. With the second one "true" (0.7 and later), the restore sets that password.
inline constexpr const char* kCheckRootPasswordVariable = "QUORATE_CHECK_ROOT_PASSWORD";
inline constexpr const char* kSetRootPasswordVariable = "QUORATE_SET_ROOT_PASSWORD";
inline constexpr const char* kRootPasswordVariable = "QUORATE_ROOT_PASSWORD";

// Reasons in a failure report.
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
inline constexpr const char* kReasonNotEncrypted = "NotEncrypted";
inline constexpr const char* kReasonUnsupportedFormat = "UnsupportedFormat";
inline constexpr const char* kReasonClusterUnreachable = "ClusterUnreachable";
inline constexpr const char* kReasonClusterAccessDenied = "ClusterAccessDenied";
inline constexpr const char* kReasonClusterFailed = "ClusterFailed";
inline constexpr const char* kReasonSnapshotInterrupted = "SnapshotInterrupted";
inline constexpr const char* kReasonDirectoryInUse = "DirectoryInUse";
inline constexpr const char* kReasonDiskFull = "DiskFull";
inline constexpr const char* kReasonDiskFailed = "DiskFailed";
// Several timelines have the revision, or `latest` could mean several clusters.
inline constexpr const char* kReasonAmbiguousSource = "AmbiguousSource";
// The backup is intact, but not on the timeline of the restore point or of the archive.
inline constexpr const char* kReasonTimelineMismatch = "TimelineMismatch";
// The backup is intact, but the operator could not log in to a cluster that is restored from it.
inline constexpr const char* kReasonRootPasswordMismatch = "RootPasswordMismatch";

// Fields of the report that a command writes to --termination-log. A failure has only these.
inline constexpr const char* kOkField = "ok";
inline constexpr const char* kReasonField = "reason";
inline constexpr const char* kMessageField = "message";
// The backup. Its revision and sizes are numbers; the fields after them are strings.
inline constexpr const char* kLocationField = "location";
inline constexpr const char* kRevisionField = "revision";
inline constexpr const char* kSizeBytesField = "sizeBytes";
inline constexpr const char* kStoredBytesField = "storedBytes";
inline constexpr const char* kSha256Field = "sha256";
inline constexpr const char* kClusterIdField = "clusterId";
inline constexpr const char* kMemberField = "member";
inline constexpr const char* kServerVersionField = "serverVersion";
inline constexpr const char* kTimelineField = "timeline";
// The address of the second store, if the backup was read from there.
inline constexpr const char* kCopyField = "copy";
// Of `backup verify`: how the backup was verified, its HashKV, and the hash of its current keys.
inline constexpr const char* kVerifiedField = "verified";
inline constexpr const char* kVerifiedByHashKv = "hashkv";
inline constexpr const char* kHashField = "hash";
inline constexpr const char* kContentHashField = "contentHash";
// Of `backup check`: why objects cannot be deleted, and how far the store's clock is ahead.
inline constexpr const char* kKeepsAllField = "keepsAll";
inline constexpr const char* kClockAheadSecondsField = "clockAheadSeconds";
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

// Of `backup put-back`: an object with kRevisionField, these numbers, and a list of key names.
inline constexpr const char* kKeysField = "keys";
inline constexpr const char* kPlannedAtField = "plannedAt";
inline constexpr const char* kCreatedField = "created";
inline constexpr const char* kCreatedWithLeaseField = "createdWithLease";  // since 0.6
inline constexpr const char* kChangedField = "changed";
inline constexpr const char* kDeletedField = "deleted";
inline constexpr const char* kLeasedField = "leased";
inline constexpr const char* kConflictsField = "conflicts";
inline constexpr const char* kNamesField = "names";

// The archiver's status page. It also has kClusterIdField, kTimelineField and kRevisionField.
// kCopyField is an object there, with the completeUntil, problem and damaged of the second store.
inline constexpr const char* kArchiverStatusPath = "/status";
inline constexpr const char* kClusterRevisionField = "clusterRevision";
inline constexpr const char* kFirstRevisionField = "firstRevision";
inline constexpr const char* kCompleteUntilField = "completeUntil";
inline constexpr const char* kLagSecondsField = "lagSeconds";
inline constexpr const char* kGapField = "gap";
inline constexpr const char* kProblemField = "problem";
inline constexpr const char* kDamagedField = "damaged";
// True: the end of the archive has no usable base backup. Absent: not known yet.
inline constexpr const char* kNeedsBaseBackupField = "needsBaseBackup";
// The newest recovery ranges of all timelines, oldest first, as `backup moments` prints them. Each
// has timeline, clusterId, firstRevision and the fields below. lastBackup is the location of the
// base backup for lastRevision.
inline constexpr const char* kRangesField = "ranges";
inline constexpr const char* kFromField = "from";
inline constexpr const char* kUntilField = "until";
inline constexpr const char* kLastRevisionField = "lastRevision";
inline constexpr const char* kLastBackupField = "lastBackup";

// The JSON pointers "/field" and "/object/field".
std::string Pointer(std::string_view field);
std::string Pointer(std::string_view object, std::string_view field);

}  // namespace quorate::backup_contract
