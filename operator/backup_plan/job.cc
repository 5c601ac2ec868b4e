#include "operator/backup_plan/job.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "backup/contract/resolution.h"
#include "foundation/base/json_field.h"
#include "foundation/base/json_text.h"

namespace quorate::op::backup_plan {

namespace contract = backup_contract;

namespace {

JobFailed FailureOf(const std::string& text, std::optional<Time> finished,
                    const std::string& problem) {
  const RunReport report = ParseReport(text);
  JobFailed failed{report.reason.empty() ? kReasonPodFailed : report.reason, report.message,
                   finished};
  if (failed.message.empty()) failed.message = problem.empty() ? text : problem;
  if (failed.message.empty()) failed.message = "the backup pod ended without a report";
  return failed;
}

RunReport ReportOfFailure(const JobFailed& failed) {
  return {.reason = failed.reason, .message = failed.message, .finished = failed.finished};
}

}  // namespace

JobState EndedJob(bool succeeded, const std::string& report, std::optional<Time> finished,
                  const std::string& problem) {
  if (succeeded) return JobSucceeded{report, finished};
  return FailureOf(report, finished, problem);
}

RunReport ParseReport(std::string_view text) {
  RunReport report;
  const nlohmann::json json = ParseJson(text);
  if (!json.is_object()) return report;
  const auto string = [&](const char* key) { return StringField(json, key); };
  const auto number = [&](const char* key) {
    const auto found = json.find(key);
    return found != json.end() && found->is_number_integer() ? found->get<std::int64_t>()
                                                             : std::int64_t{0};
  };
  report.location = string(contract::kLocationField);
  report.revision = number(contract::kRevisionField);
  report.size_bytes = number(contract::kSizeBytesField);
  report.stored_bytes = number(contract::kStoredBytesField);
  report.sha256 = string(contract::kSha256Field);
  report.cluster_id = string(contract::kClusterIdField);
  report.member = string(contract::kMemberField);
  report.server_version = string(contract::kServerVersionField);
  report.verified = string(contract::kVerifiedField);
  report.hash = string(contract::kHashField);
  report.copy = string(contract::kCopyField);
  report.content_hash = string(contract::kContentHashField);
  report.timeline = string(contract::kTimelineField);
  report.earlier_cluster_backup = string(contract::kEarlierClusterBackupField);
  const auto decimal = [&](const char* key) { return api::Quantity{string(key)}.Units(); };
  report.newer_revision = decimal(contract::kNewerRevisionField).value_or(0);
  report.newer_time = api::ParseTime(string(contract::kNewerTimeField));
  report.restored_until = api::ParseTime(string(contract::kRestoredUntilField));
  if (const auto seconds = decimal(contract::kRestoreSecondsField))
    report.restore_seconds = std::max<std::int64_t>(*seconds, 1);
  report.reason = string(contract::kReasonField);
  report.message = string(contract::kMessageField);
  report.good = !report.location.empty() && report.revision > 0 && report.reason.empty();
  return report;
}

std::optional<RunReport> ReportOf(const JobState& job) {
  if (const auto* failed = std::get_if<JobFailed>(&job)) return ReportOfFailure(*failed);
  const auto* done = std::get_if<JobSucceeded>(&job);
  if (done == nullptr) return std::nullopt;
  RunReport report = ParseReport(done->report);
  if (!report.good) return ReportOfFailure(FailureOf(done->report, done->finished, ""));
  report.finished = done->finished;
  return report;
}

}  // namespace quorate::op::backup_plan
