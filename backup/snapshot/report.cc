#include "backup/snapshot/report.h"

#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "foundation/base/json_text.h"

namespace quorate::backup::snapshot {
namespace {

using Json = nlohmann::ordered_json;

// A pod's termination message holds 4096 bytes.
constexpr std::size_t kMessageBytesMax = 2000;

std::string Line(const Json& json) {
  return DumpJson(json) + "\n";
}

}  // namespace

std::string SuccessReport(const std::string& location, const Manifest& manifest,
                          const std::vector<std::pair<std::string, std::string>>& more) {
  Json json = {{backup_contract::kOkField, true}};
  if (!location.empty()) {
    json[backup_contract::kLocationField] = location;
    json[backup_contract::kRevisionField] = manifest.last();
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

std::string FailureReport(const Error& error) {
  return Line({{backup_contract::kOkField, false},
               {backup_contract::kReasonField, failure::ReasonOf(error)},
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
