#include "operator/backup_plan/scheduled_runs.h"

#include <algorithm>
#include <cstdint>

#include "operator/api/names.h"
#include "operator/api/truncated_name.h"

namespace quorate::op::backup_plan {
namespace {

using std::chrono::seconds;

// An annotation of each run: the time when it was due.
constexpr const char* kAnnotationDue = "quorate.dev/scheduled-for";

// Two schedules whose names have the same prefix must not create the same object, so the hash
// covers the schedule and the cluster. It comes last, so that a schedule's runs are sorted by time.
std::string NameOfRun(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                      Time due) {
  if (!schedule.spec.cluster_selector) return RunName(schedule.meta.name, due);
  const std::string tail =
      RunName("", due) + "-" + api::ShortHash(schedule.meta.name + "/" + cluster.meta.uid);
  std::string head = schedule.meta.name.substr(0, api::kBackupNameBytesMax - tail.size());
  while (head.ends_with('.')) head.pop_back();  // no part of a name begins with a hyphen
  return head + tail;
}

}  // namespace

bool Selects(const api::BackupScheduleSpec& spec, const api::EtcdCluster& cluster) {
  if (!spec.cluster_selector) return spec.cluster_ref.name == cluster.meta.name;
  return std::ranges::all_of(spec.cluster_selector->match_labels, [&](const auto& wanted) {
    const auto found = cluster.meta.labels.find(wanted.first);
    return found != cluster.meta.labels.end() && found->second == wanted.second;
  });
}

seconds JitterOf(api::Duration jitter, std::string_view cluster_uid) {
  const auto whole = std::chrono::floor<seconds>(jitter).count();
  if (whole <= 0) return seconds(0);
  return seconds(api::StableHash(cluster_uid) % static_cast<std::uint64_t>(whole));
}

Result<ScheduleDecision> DecideForCluster(const api::EtcdBackupSchedule& schedule,
                                          const schedule::TimeZone& zone,
                                          const api::EtcdCluster& cluster, const Runs& runs,
                                          Time now) {
  const seconds delay = JitterOf(schedule.spec.jitter, cluster.meta.uid);
  api::EtcdBackupSchedule own = schedule;
  auto& last = own.status.last_schedule_time;
  if (schedule.spec.cluster_selector) {
    // Another cluster may already have had its run for a time that this one is still waiting for.
    if (last) last = *last - std::chrono::ceil<seconds>(schedule.spec.jitter) - seconds(1);
    if (cluster.meta.created) last = std::max(last.value_or(Time{}), *cluster.meta.created);
  }
  // A run that was created, but is not in the status yet, counts as started.
  if (const auto due = LastDueTime(runs)) last = std::max(last.value_or(Time{}), *due);
  const bool active = std::ranges::any_of(runs, IsActive);
  ScheduleDecision decision = TRY(Decide(own, zone, active, now - delay));
  if (decision.next) *decision.next += delay;
  return decision;
}

api::EtcdBackup MakeRun(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                        const Runs& runs, Time due) {
  api::EtcdBackup run;
  run.meta.name = NameOfRun(schedule, cluster, due);
  run.meta.namespace_name = schedule.meta.namespace_name;
  run.meta.labels = {{std::string(api::kLabelSchedule), schedule.meta.name},
                     {std::string(api::kLabelCluster), cluster.meta.name},
                     {std::string(api::kLabelManagedBy), std::string(api::kManagedBy)}};
  run.meta.annotations = {{kAnnotationDue, api::FormatTime(due)}};
  run.spec.cluster_ref.name = cluster.meta.name;
  run.spec.store_ref = schedule.spec.store_ref;
  run.spec.copy_store_ref = schedule.spec.copy_store_ref;
  run.spec.deadline = schedule.spec.deadline;
  run.spec.retries = schedule.spec.retries;
  run.spec.verify = NextVerifyMode(schedule.spec.verification, runs);
  run.spec.deletion_policy = api::Reclaim::kDelete;
  return run;
}

api::VerifyMode NextVerifyMode(const std::optional<api::VerificationSpec>& wanted,
                               const Runs& runs) {
  if (!wanted || wanted->mode == api::VerifyMode::kNone) return api::VerifyMode::kNone;
  const api::EtcdBackup* last = nullptr;  // the newest one that was to be verified
  for (const api::EtcdBackup& run : runs) {
    if (run.status.phase != api::BackupPhase::kCompleted) continue;
    if (run.spec.verify == api::VerifyMode::kNone && !run.status.verification) continue;
    if (!last || run.status.completion_time > last->status.completion_time) last = &run;
  }
  if (!last) return wanted->mode;
  if (VerificationResultOf(*last) == false) return wanted->mode;
  const auto since = std::ranges::count_if(runs, [&](const api::EtcdBackup& run) {
    return run.status.phase == api::BackupPhase::kCompleted &&
           run.status.completion_time > last->status.completion_time;
  });
  return since + 1 >= wanted->every ? wanted->mode : api::VerifyMode::kNone;
}

bool IsActive(const api::EtcdBackup& run) {
  return !run.meta.deleted && run.status.phase != api::BackupPhase::kCompleted &&
         run.status.phase != api::BackupPhase::kFailed;
}

std::optional<Time> DueTimeOf(const api::EtcdBackup& run) {
  const auto it = run.meta.annotations.find(kAnnotationDue);
  return it == run.meta.annotations.end() ? std::nullopt : api::ParseTime(it->second);
}

std::optional<Time> LastDueTime(const Runs& runs) {
  std::optional<Time> last;
  for (const api::EtcdBackup& run : runs) last = std::max(last, DueTimeOf(run));
  return last;
}

std::optional<bool> VerificationResultOf(const api::EtcdBackup& backup) {
  const auto& verification = backup.status.verification;
  if (!verification) return std::nullopt;
  if (verification->phase == api::VerificationPhase::kPassed) return !backup.status.obstacle;
  if (verification->phase == api::VerificationPhase::kFailed) return false;
  return std::nullopt;
}

bool PassedTestRestore(const api::EtcdBackup& backup) {
  return VerificationResultOf(backup) == true &&
         backup.status.verification->mode == api::VerifyMode::kRestore;
}

}  // namespace quorate::op::backup_plan
