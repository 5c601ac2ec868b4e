#include "ctl/backup_commands/kept_report.h"

#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "backup/contract/failure.h"
#include "backup/offline/restore.h"
#include "foundation/base/bytes.h"
#include "foundation/base/json_text.h"

namespace quorate::ctl::backup_commands {
namespace {

std::string ReportPath(const std::string& data_directory, const char* member) {
  return io::JoinPath(io::JoinPath(data_directory, member), "restore-report.json");
}

}  // namespace

Status KeepReport(io::Disk& disk, const std::string& data_directory, const std::string& report) {
  const std::string path = ReportPath(data_directory, backup::offline::kRestoringMemberName);
  return backup::failure::Attribute(io::WriteFile(disk, path, AsBytes(report)),
                                    backup::failure::DiskReason);
}

Result<std::string> RepeatReport(io::Disk& disk, const std::string& data_directory) {
  const auto text = backup::failure::Attribute(
      io::ReadFile(disk, ReportPath(data_directory, "member")), backup::failure::DiskReason);
  if (!text.ok() && text.error().code != Code::kNotFound) return text.error();
  nlohmann::ordered_json report = {{backup_contract::kOkField, true}};
  if (text.ok()) {
    // A damaged report must not keep a complete member from starting.
    if (const auto kept = ParseOrderedJson(*text); kept.ok() && kept->is_object()) report = *kept;
  }
  report["skipped"] = "true";
  return DumpJson(report) + "\n";
}

}  // namespace quorate::ctl::backup_commands
