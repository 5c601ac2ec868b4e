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
      return "NotEncrypted";
    case Code::kUnimplemented:
      return "UnsupportedFormat";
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
      return "ClusterAccessDenied";
    case Code::kUnavailable:
    case Code::kDeadlineExceeded:
      return "ClusterUnreachable";
    case Code::kDataLoss:
      return "SnapshotInterrupted";
    default:
      return "ClusterFailed";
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
  if (code == Code::kFailedPrecondition) return "DirectoryInUse";
  return code == Code::kResourceExhausted ? "DiskFull" : "DiskFailed";
}

std::string SuccessReport(const std::string& location, const Manifest& manifest,
                          const std::vector<std::pair<std::string, std::string>>& more) {
  Json json = {{"ok", true}};
  if (!location.empty()) {
    json["location"] = location;
    json["revision"] = manifest.revision;
    json["sizeBytes"] = manifest.size_bytes;
    json["storedBytes"] = manifest.stored_bytes;
    json["sha256"] = manifest.sha256;
    json["clusterId"] = manifest.cluster_id;
    json["clusterUid"] = manifest.cluster_uid;
    json["member"] = manifest.member;
    json["memberId"] = manifest.member_id;
    json["serverVersion"] = manifest.server_version;
    if (!manifest.timeline.empty()) json[backup_contract::kTimelineField] = manifest.timeline;
    if (manifest.encrypted()) json["encryptionKey"] = manifest.key;
  }
  for (const auto& [name, value] : more) json[name] = value;
  return Line(json);
}

std::string FailureReport(Stage stage, const Error& error) {
  return Line({{"ok", false},
               {"reason", ReasonOf(stage, error.code)},
               {"message", error.message.substr(0, kMessageBytesMax)}});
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
