#include "backup/snapshot/report.h"

#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::snapshot {
namespace {

using Json = nlohmann::ordered_json;

// A pod's termination message holds 4096 bytes.
constexpr std::size_t kMessageBytesMax = 2000;

std::string Line(const Json& json) {
  return DumpJson(json) + "\n";
}

std::string StoreReason(Code code) {
  switch (code) {
    case Code::kPermissionDenied:
      return backup_contract::kReasonAccessDenied;
    case Code::kNotFound:
      return backup_contract::kReasonBucketNotFound;
    case Code::kResourceExhausted:
      return backup_contract::kReasonStoreFull;
    case Code::kUnavailable:
    case Code::kDeadlineExceeded:
      return backup_contract::kReasonStoreUnreachable;
    case Code::kInvalidArgument:
      return backup_contract::kReasonInvalidStore;
    case Code::kFailedPrecondition:
      return backup_contract::kReasonClockWrong;
    default:
      return backup_contract::kReasonStoreFailed;
  }
}

// Only a failed checksum or parse is damage.
std::string BackupReason(Code code) {
  switch (code) {
    case Code::kDataLoss:
      return backup_contract::kReasonBackupDamaged;
    case Code::kNotFound:
      return backup_contract::kReasonBackupNotFound;
    case Code::kFailedPrecondition:
      return backup_contract::kReasonKeyMissing;
    case Code::kUnauthenticated:
      return backup_contract::kReasonNotEncrypted;
    case Code::kUnimplemented:
      return backup_contract::kReasonUnsupportedFormat;
    case Code::kAlreadyExists:
      return backup_contract::kReasonAmbiguousSource;
    case Code::kAborted:
      return backup_contract::kReasonTimelineMismatch;
    case Code::kInvalidArgument:
    case Code::kOutOfRange:
      return backup_contract::kReasonInvalidArguments;
    default:
      return StoreReason(code);
  }
}

std::string ClusterReason(Code code) {
  switch (code) {
    case Code::kPermissionDenied:
    case Code::kUnauthenticated:
      return backup_contract::kReasonClusterAccessDenied;
    case Code::kUnavailable:
    case Code::kDeadlineExceeded:
      return backup_contract::kReasonClusterUnreachable;
    case Code::kDataLoss:
      return backup_contract::kReasonSnapshotInterrupted;
    default:
      return backup_contract::kReasonClusterFailed;
  }
}

}  // namespace

std::string ReasonOf(Stage stage, Code code) {
  switch (stage) {
    case Stage::kArguments:
      return backup_contract::kReasonInvalidArguments;
    case Stage::kCluster:
      return ClusterReason(code);
    case Stage::kStore:
      return StoreReason(code);
    case Stage::kBackup:
      return BackupReason(code);
    case Stage::kDisk:
      break;
  }
  if (code == Code::kFailedPrecondition) return backup_contract::kReasonDirectoryInUse;
  return code == Code::kResourceExhausted ? backup_contract::kReasonDiskFull
                                          : backup_contract::kReasonDiskFailed;
}

std::string SuccessReport(const std::string& location, const Manifest& manifest,
                          const std::vector<std::pair<std::string, std::string>>& more) {
  Json json = {{backup_contract::kOkField, true}};
  if (!location.empty()) {
    json[backup_contract::kLocationField] = location;
    json[backup_contract::kRevisionField] = manifest.revision;
    json[backup_contract::kSizeBytesField] = manifest.size_bytes;
    json[backup_contract::kStoredBytesField] = manifest.stored_bytes;
    json[backup_contract::kSha256Field] = manifest.sha256;
    json[backup_contract::kClusterIdField] = manifest.cluster_id;
    json["clusterUid"] = manifest.cluster_uid;
    json[backup_contract::kMemberField] = manifest.member;
    json["memberId"] = manifest.member_id;
    json[backup_contract::kServerVersionField] = manifest.server_version;
    if (!manifest.timeline.empty()) json[backup_contract::kTimelineField] = manifest.timeline;
    if (manifest.encrypted()) json["encryptionKey"] = manifest.key;
  }
  for (const auto& [name, value] : more) json[name] = value;
  return Line(json);
}

std::string FailureReport(Stage stage, const Error& error) {
  return Line({{backup_contract::kOkField, false},
               {backup_contract::kReasonField, ReasonOf(stage, error.code)},
               {backup_contract::kMessageField, error.message.substr(0, kMessageBytesMax)}});
}

std::string ListOf(const std::vector<std::pair<std::string, std::uint64_t>>& counts) {
  std::string text;
  for (const auto& [name, count] : counts) {
    if (!text.empty()) text += &count == &counts.back().second ? " and " : ", ";
    text += name + " (" + std::to_string(count) + ")";
  }
  return text;
}

}  // namespace quorate::backup::snapshot
