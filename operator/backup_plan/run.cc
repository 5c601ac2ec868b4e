#include "operator/backup_plan/run.h"

#include <algorithm>
#include <chrono>
#include <nlohmann/json.hpp>

#include "backup/contract/contract.h"
#include "foundation/base/json_text.h"

namespace quorate::op::backup_plan {

namespace contract = backup_contract;

namespace {

using api::BackupPhase;
using std::chrono::seconds;

std::string PodName(const std::string& backup, std::int32_t attempt) {
  return backup + "-" + std::to_string(attempt);
}

// 10 s, 20 s, 40 s, ... at most 5 minutes.
seconds Backoff(std::int32_t attempt) {
  return std::min(seconds(10) * (1 << std::min(attempt - 1, 6)), seconds(300));
}

api::BackupStatus Failed(api::BackupStatus status, const std::string& reason,
                         const std::string& message, Time now) {
  status.phase = BackupPhase::kFailed;
  status.completion_time = now;
  status.reason = reason;
  status.message = message;
  return status;
}

// How long all attempts of a backup may take together.
api::Duration Patience(const api::BackupSpec& spec) {
  return (spec.deadline + seconds(300)) * (spec.retries + 1);
}

// Whether every further attempt would fail for the same reason.
bool IsFinal(const std::string& reason) {
  return reason == contract::kReasonInvalidStore || reason == contract::kReasonInvalidArguments;
}

RunDecision Wait(const RunInput& input, api::BackupStatus status) {
  const std::string& why = input.blocked;
  // Before the first attempt the deadline counts from the backup's creation. Afterwards all
  // attempts together have Patience().
  const bool attempted = status.start_time.has_value();
  const Time since = attempted ? *status.start_time : input.backup.meta.created.value_or(input.now);
  const auto give_up = std::chrono::ceil<seconds>(attempted ? Patience(input.backup.spec)
                                                            : input.backup.spec.deadline);
  RunDecision decision;
  if (!attempted && input.now - since > give_up) {
    decision.status = Failed(std::move(status), "CouldNotStart",
                             "the backup could not start within spec.deadline: " + why, input.now);
    return decision;
  }
  status.phase = BackupPhase::kPending;
  status.reason = "Waiting";
  status.message = why;
  decision.status = std::move(status);
  decision.look_again = since + give_up + seconds(1);
  return decision;
}

RunDecision Begin(const RunInput& input, api::BackupStatus status, std::int32_t attempt) {
  status.phase = BackupPhase::kRunning;
  status.attempt = attempt;
  if (!status.start_time) status.start_time = input.now;
  status.pod_name = PodName(input.backup.meta.name, attempt);
  status.reason = "Running";
  if (attempt == 1) status.message.clear();
  RunDecision decision;
  decision.action = RunAction::kCreatePod;
  decision.pod = status.pod_name;
  decision.status = std::move(status);
  return decision;
}

RunDecision Complete(const RunReport& report, const RunInput& input, api::BackupStatus status) {
  status.phase = BackupPhase::kCompleted;
  status.completion_time = input.pod->finished.value_or(input.now);
  status.location = report.location;
  status.revision = report.revision;
  status.size_bytes = report.size_bytes;
  status.stored_bytes = report.stored_bytes;
  status.sha256 = report.sha256;
  status.cluster_id = report.cluster_id;
  status.member = report.member;
  status.server_version = report.server_version;
  if (!report.timeline.empty()) status.timeline = report.timeline;
  status.earlier_cluster_backup = report.earlier_cluster_backup;
  status.reason = "Completed";
  status.message.clear();
  return {RunAction::kDeletePod, input.pod->name, std::move(status), {}};
}

RunDecision Retry(const RunReport& report, const RunInput& input, api::BackupStatus status) {
  const std::int32_t attempt = std::max(status.attempt, 1);
  const Time ended = input.pod->finished.value_or(input.now);
  status.reason = report.reason;
  status.message = report.message;
  if (attempt > input.backup.spec.retries || IsFinal(report.reason)) {
    return {RunAction::kDeletePod,
            input.pod->name,
            Failed(std::move(status), report.reason, report.message, input.now),
            {}};
  }
  const Time again = ended + Backoff(attempt);
  if (input.now >= again && !input.blocked.empty()) return Wait(input, std::move(status));
  if (input.now >= again) return Begin(input, std::move(status), attempt + 1);
  return {RunAction::kNothing, "", std::move(status), again};
}

}  // namespace

RunDecision DecideRun(const RunInput& input) {
  api::BackupStatus status = input.backup.status;
  status.observed_generation = input.backup.meta.generation;
  if (status.phase == BackupPhase::kCompleted || status.phase == BackupPhase::kFailed) {
    const bool pod = input.pod.has_value();
    return {
        pod ? RunAction::kDeletePod : RunAction::kNothing, pod ? input.pod->name : "", status, {}};
  }
  if (status.start_time && input.now - *status.start_time > Patience(input.backup.spec)) {
    const std::string last = status.message.empty() ? "" : ": " + status.message;
    return {input.pod ? RunAction::kDeletePod : RunAction::kNothing,
            status.pod_name,
            Failed(status, "DeadlineExceeded", "the attempts took too long" + last, input.now),
            {}};
  }
  if (input.pod && input.pod->ended()) {
    const RunReport report = ReportOf(*input.pod);
    return report.good ? Complete(report, input, std::move(status))
                       : Retry(report, input, std::move(status));
  }
  if (input.pod) {
    status.message = input.pod->problem;
    RunDecision decision;
    decision.look_again = status.start_time.value_or(input.now) +
                          std::chrono::ceil<seconds>(Patience(input.backup.spec)) + seconds(1);
    decision.status = std::move(status);
    return decision;
  }
  if (!input.blocked.empty()) return Wait(input, std::move(status));
  return Begin(input, status, std::max(status.attempt, 1));
}

RunReport ParseReport(std::string_view text) {
  RunReport report;
  const nlohmann::json json = ParseJson(text);
  if (!json.is_object()) return report;
  const auto string = [&](const char* key) {
    const auto found = json.find(key);
    return found != json.end() && found->is_string() ? found->get<std::string>() : std::string();
  };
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
  report.reason = string(contract::kReasonField);
  report.message = string(contract::kMessageField);
  report.good = !report.location.empty() && report.revision > 0 && report.reason.empty();
  return report;
}

RunReport ReportOf(const RunPod& pod) {
  RunReport report = ParseReport(pod.report);
  if (pod.phase == RunPodPhase::kSucceeded && report.good) return report;
  report.good = false;
  if (report.reason.empty()) report.reason = "PodFailed";
  if (report.message.empty()) {
    report.message = !pod.problem.empty() ? pod.problem
                     : pod.report.empty() ? "the backup pod ended without a report"
                                          : pod.report;
  }
  return report;
}

}  // namespace quorate::op::backup_plan
