#include "backup/contract/backup_owner.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "backup/contract/contract.h"
#include "foundation/base/bytes.h"
#include "foundation/base/digest.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::backup_contract {
namespace {

using Json = nlohmann::json;

// A kubelet divides 12 KiB of termination messages among the containers of a pod.
constexpr std::size_t kUntrackedReportBytesMax = 2800;
constexpr std::size_t kEarlierUidsMax = 32;

bool IsSet(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && *found == true;
}

std::int64_t IntegerOf(const Json& object, const char* name) {
  const auto found = object.find(name);
  return found != object.end() && found->is_number_integer() ? found->get<std::int64_t>() : 0;
}

Json OwnerToJson(const BackupOwner& owner) {
  Json json = {{"name", owner.name}, {"deletionPolicy", owner.deletes ? "Delete" : "Retain"}};
  if (!owner.schedule.empty()) json["schedule"] = owner.schedule;
  if (!owner.copy_store.empty()) json["copyStore"] = owner.copy_store;
  if (owner.is_base) json["base"] = true;
  if (owner.is_for_accounts) json["forAccounts"] = true;
  return json;
}

BackupOwner OwnerFromJson(const Json& json) {
  return {StringField(json, "name"),
          StringField(json, "schedule"),
          StringField(json, "copyStore"),
          IsSet(json, "base"),
          StringField(json, "deletionPolicy") == "Delete",
          IsSet(json, "forAccounts")};
}

Json UntrackedToJson(const UntrackedBackup& backup) {
  Json json = OwnerToJson(backup.owner);
  json.update({{kLocationField, backup.location},
               {"created", backup.created},
               {kClusterIdField, backup.cluster_id},
               {kTimelineField, backup.timeline},
               {"key", backup.key},
               {kRevisionField, backup.revision},
               {kSizeBytesField, backup.size_bytes},
               {kStoredBytesField, backup.stored_bytes}});
  return json;
}

UntrackedBackup UntrackedFromJson(const Json& json) {
  return {StringField(json, kLocationField), OwnerFromJson(json),
          StringField(json, "created"),      StringField(json, kClusterIdField),
          StringField(json, kTimelineField), StringField(json, "key"),
          IntegerOf(json, kRevisionField),   IntegerOf(json, kSizeBytesField),
          IntegerOf(json, kStoredBytesField)};
}

}  // namespace

std::string FormatOwner(const BackupOwner& owner) {
  return DumpJson(OwnerToJson(owner));
}

std::optional<BackupOwner> ParseOwner(std::string_view json) {
  const Json parsed = ParseJson(json);
  if (!parsed.is_object() || StringField(parsed, "name").empty()) return std::nullopt;
  return OwnerFromJson(parsed);
}

std::string TrackingIdOf(std::string_view location) {
  return ToHex(Sha256::Of(location).substr(0, 5));
}

std::string FormatUntrackedReport(const UntrackedBackups& found) {
  Json report = {{kOkField, true},
                 {"backups", Json::array()},
                 {"earlierUids", Json::array()},
                 {"unmanaged", found.unmanaged},
                 {"more", found.has_more}};
  for (const std::string& uid : found.earlier_uids) {
    if (report["earlierUids"].size() < kEarlierUidsMax) report["earlierUids"].push_back(uid);
  }
  Json& backups = report["backups"];
  for (const UntrackedBackup& backup : found.backups) {
    backups.push_back(UntrackedToJson(backup));
    if (backups.size() == 1 || DumpJson(report).size() <= kUntrackedReportBytesMax) continue;
    backups.erase(backups.size() - 1);
    report["more"] = true;
    break;
  }
  return DumpJson(report) + "\n";
}

std::optional<UntrackedBackups> ParseUntrackedReport(std::string_view json) {
  const Json report = ParseJson(json);
  if (!report.is_object() || !report.contains("backups")) return std::nullopt;
  UntrackedBackups found{.unmanaged = IntegerOf(report, "unmanaged"),
                         .has_more = IsSet(report, "more")};
  for (const Json& backup : report["backups"]) {
    if (backup.is_object()) found.backups.push_back(UntrackedFromJson(backup));
  }
  for (const Json& uid : report.value("earlierUids", Json::array())) {
    if (uid.is_string()) found.earlier_uids.insert(uid.get<std::string>());
  }
  return found;
}

}  // namespace quorate::backup_contract
