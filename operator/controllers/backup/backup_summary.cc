#include "operator/controllers/backup/backup_summary.h"

#include <algorithm>
#include <array>
#include <set>

#include "backup/contract/contract.h"
#include "operator/api/cluster_identity.h"
#include "operator/backup_plan/restorable.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/cluster/status/conditions.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/controllers/backup/stranded_pod_controller.h"
#include "operator/kube/find_object.h"
#include "operator/model/abandoned_backups.h"
#include "operator/model/account_record.h"
#include "operator/model/backup_tracking.h"
#include "operator/model/timeline.h"

namespace quorate::op::controllers::backup {
namespace {

// The reasons in quoratectl's reports whose cause is the store, not the cluster or the pod.
constexpr std::array<std::string_view, 6> kStoreReasons = {
    backup_contract::kReasonStoreUnreachable, backup_contract::kReasonAccessDenied,
    backup_contract::kReasonBucketNotFound,   backup_contract::kReasonStoreFull,
    backup_contract::kReasonInvalidStore,     backup_contract::kReasonStoreFailed};

bool IsStoreReason(const std::string& reason) {
  return std::ranges::find(kStoreReasons, reason) != kStoreReasons.end();
}

bool Finished(const api::EtcdBackup& backup) {
  return backup.status.completion_time.has_value() &&
         (backup.status.phase == api::BackupPhase::kCompleted ||
          backup.status.phase == api::BackupPhase::kFailed);
}

// Compares by time, and equal times by name, so that the result is always the same.
bool IsLater(const api::EtcdBackup& a, const api::EtcdBackup* b) {
  if (b == nullptr) return true;
  if (*a.status.completion_time != *b->status.completion_time) {
    return *a.status.completion_time > *b->status.completion_time;
  }
  return a.meta.name > b->meta.name;
}

// Compares by UID. A run that never began has no UID; it belongs to this cluster unless it ended
// before the cluster was created.
bool IsOf(const api::EtcdBackup& backup, const api::EtcdCluster& cluster) {
  if (backup.spec.cluster_ref.name != cluster.meta.name) return false;
  if (!backup.status.cluster_uid.empty()) return api::HadUid(cluster, backup.status.cluster_uid);
  return !backup.status.completion_time || !cluster.meta.created ||
         *backup.status.completion_time >= *cluster.meta.created;
}

// Adds the copies for which this is the second store.
void AddCopies(const std::vector<api::EtcdBackup>& backups, const std::string& store,
               StoreSummary& summary) {
  const api::EtcdBackup* failed = nullptr;  // the one whose copy failed last
  for (const api::EtcdBackup& backup : backups) {
    const auto& copy = backup.status.copy;
    const bool here = backup.spec.copy_store_ref && backup.spec.copy_store_ref->name == store;
    if (!here || !copy || !copy->time) continue;
    if (copy->phase == api::BackupPhase::kCompleted) {
      summary.last_used = std::max(summary.last_used, copy->time);
    } else if (IsStoreReason(copy->reason) &&
               (failed == nullptr || *copy->time > *failed->status.copy->time)) {
      failed = &backup;
    }
  }
  if (summary.failing || failed == nullptr) return;
  const api::CopyStatus& copy = *failed->status.copy;
  if (summary.last_used && *summary.last_used >= *copy.time) return;
  summary.failing = true;
  summary.copy_failed = copy.time;
  summary.reason = copy.reason;
  summary.message = "the copy of backup " + failed->meta.name + " failed: " + copy.message;
}

// How many attempts of a renewal may fail before that is reported.
constexpr std::int32_t kQuietRenewals = 4;

// Adds what the newest backup that has passed a test restore says.
void AddTestRestore(const api::EtcdBackup& backup, status::BackupSummary& summary) {
  const auto result = backup.status.verification.value_or(api::VerificationStatus{});
  summary.last.last_verified_name = backup.meta.name;
  summary.last.last_verified_time = result.time;
  summary.last.verified_until = result.restored_until;
  summary.last.restore_seconds = result.restore_seconds;
  const auto& renewal = backup.status.renewal;
  if (!renewal) return;
  summary.archive_damaged = !renewal->archive_problem.empty();
  if (!summary.problem.empty()) return;
  if (summary.archive_damaged) {
    summary.reason = "ArchiveNotRestorable";
    summary.problem = "the archive cannot be replayed after backup " + backup.meta.name + ": " +
                      renewal->archive_problem;
  } else if (backup_plan::IsRenewing(backup) && renewal->attempt > kQuietRenewals) {
    summary.reason = "VerificationWaits";
    summary.problem = "the test restore of backup " + backup.meta.name +
                      " cannot be repeated: " + renewal->reason + "; see its events";
  }
}

// Why the backup, which may be null, cannot be restored; "": nothing is known.
std::string WhyUnrestorable(const api::EtcdBackup* backup) {
  if (backup == nullptr) return "";
  const api::BackupStatus& status = backup->status;
  const std::string name = "backup " + backup->meta.name;
  if (status.obstacle) return name + " cannot be restored: " + status.obstacle->message;
  const auto result = backup_plan::VerificationResultOf(*backup);
  if (result == false && status.verification)
    return name + " cannot be restored: " + status.verification->message;
  const bool is_doubted =
      status.verification && !result && (status.damage_reported_time || status.renewal);
  return is_doubted ? "a restore from " + name + " has failed, so it is being verified again" : "";
}

// A refused `kubectl delete -f` has deleted the other objects of the file all the same.
void WarnOfDeletedSchedule(const std::vector<api::EtcdBackup>& backups,
                           const api::EtcdCluster& cluster, status::BackupSummary& summary) {
  if (!summary.problem.empty() || !model::ProtectsBackups(cluster)) return;
  const api::EtcdBackup* last = nullptr;
  for (const api::EtcdBackup& backup : backups) {
    if (IsOf(backup, cluster) && Finished(backup) && !model::IsBaseBackup(backup) &&
        IsLater(backup, last))
      last = &backup;
  }
  const std::string schedule = last != nullptr ? OwnerOf(*last).schedule : "";
  if (schedule.empty()) return;
  summary.reason = "ScheduleDeleted";
  summary.problem = "no backups are scheduled, because EtcdBackupSchedule " + schedule +
                    " is gone; apply it again, or take a backup by hand if you do not need it";
}

constexpr std::chrono::minutes kUsualWaitMax{1};
constexpr std::chrono::minutes kPodStartsWithin{5};  // an autoscaler may add a node first

// Completes "backup NAME ..."; "": the backup has ended, or is on time.
std::string DescribeDelay(kube::Reader& cached, const api::EtcdBackup& backup, api::Time now) {
  const api::BackupStatus& status = backup.status;
  if (status.phase == api::BackupPhase::kPending) {
    const bool is_blocked = !status.message.empty() && backup.meta.created <= now - kUsualWaitMax;
    return is_blocked ? "cannot start" : "";
  }
  if (status.phase != api::BackupPhase::kRunning) return "";
  const auto pod =
      cached.Get(kube::resources::kPods, {backup.meta.namespace_name, status.pod_name});
  if (!pod.ok()) return "";
  if (IsStuckOnNode(cached, *pod, now)) return "is stuck";
  const JobState job = ReadJob(*pod);
  const auto* running = std::get_if<JobRunning>(&job);
  const bool is_late =
      running != nullptr && !running->started && running->created <= now - kPodStartsWithin;
  return is_late ? "is stuck, because pod " + status.pod_name + " does not start" : "";
}

}  // namespace

status::BackupSummary SummarizeCluster(const std::vector<api::EtcdBackup>& backups,
                                       const api::EtcdCluster& cluster, bool scheduled) {
  status::BackupSummary summary;
  if (const auto accounts = model::AccountRecordOf(cluster); accounts != model::AccountRecord{}) {
    summary.last.accounts = model::FormatAccountRecord(accounts);
  }
  for (const auto& [store, answer] : model::TrackingOf(cluster))
    summary.last.unmanaged_backups += answer.unmanaged;
  summary.wanted = scheduled;
  summary.scheduled = scheduled && cluster.spec.replicas > 0;
  const api::EtcdBackup* last = nullptr;
  const api::EtcdBackup* last_done = nullptr;
  const api::EtcdBackup* last_good = nullptr;  // whose state the cluster did not give up
  const api::EtcdBackup* last_proof = nullptr;
  const api::EtcdBackup* last_restored = nullptr;
  const model::AbandonedBackups given_up(cluster, backups);
  for (const api::EtcdBackup& backup : backups) {
    if (!IsOf(backup, cluster)) continue;
    summary.wanted = true;
    if (!Finished(backup)) continue;
    if (IsLater(backup, last)) last = &backup;
    const bool good = backup.status.phase == api::BackupPhase::kCompleted;
    if (good && IsLater(backup, last_done)) last_done = &backup;
    if (given_up.Has(backup)) continue;
    if (good && IsLater(backup, last_good)) last_good = &backup;
    if (backup_plan::IsRestorable(backup)) {
      summary.last.newest_restorable_time =
          std::max(summary.last.newest_restorable_time, backup.status.start_time);
    }
    const bool has_result =
        backup_plan::VerificationResultOf(backup).has_value() || backup.status.renewal.has_value();
    if (has_result && IsLater(backup, last_proof)) last_proof = &backup;
    if (backup_plan::PassedTestRestore(backup) && IsLater(backup, last_restored))
      last_restored = &backup;
  }
  if (last_good != nullptr) {
    summary.last.last_successful_name = last_good->meta.name;
    summary.last.last_successful_time = last_good->status.completion_time;
    summary.last.last_successful_revision = last_good->status.revision;
    summary.stored_bytes = last_good->status.stored_bytes;
    const model::History history = model::HistoryOf(cluster);
    const std::string& earlier = last_good->status.earlier_cluster_backup;
    if (last_good->status.completion_time > model::BranchTimeOf(history) &&
        !IsNamedIn(history.position.origin.given_up, earlier.substr(0, earlier.rfind('/')))) {
      summary.earlier_cluster = DescribeEarlierCluster(last_good->spec, last_good->status);
    }
  }
  if (last != nullptr && last != last_done) {
    summary.problem = "backup " + last->meta.name + " failed: " + last->status.message;
  }
  for (const api::EtcdBackup* backup : {last_good, last_proof}) {
    if (!summary.problem.empty()) break;
    summary.problem = WhyUnrestorable(backup);
    if (!summary.problem.empty()) summary.reason = "VerificationFailed";
  }
  if (!scheduled) WarnOfDeletedSchedule(backups, cluster, summary);
  if (last_restored != nullptr) AddTestRestore(*last_restored, summary);
  summary.failures = std::ranges::count_if(backups, [&](const api::EtcdBackup& backup) {
    return IsOf(backup, cluster) && Finished(backup) &&
           backup.status.phase == api::BackupPhase::kFailed && IsLater(backup, last_done);
  });
  return summary;
}

void WarnOfStuckRun(kube::Reader& cached, const std::vector<api::EtcdBackup>& backups,
                    const api::EtcdCluster& cluster, api::Time now,
                    status::BackupSummary& summary) {
  const api::Time since = now - kUsualWaitMax;
  const api::Condition* available = status::FindCondition(cluster.status.conditions, "Available");
  if (!summary.problem.empty() || available == nullptr ||
      available->status != api::ConditionStatus::kTrue || available->last_transition > since)
    return;
  for (const api::EtcdBackup& backup : backups) {
    if (!IsOf(backup, cluster) || backup.meta.deleted) continue;
    const std::string delay = DescribeDelay(cached, backup, now);
    if (delay.empty()) continue;
    const std::string& message = backup.status.message;
    summary.reason = "RunWaits";
    summary.problem =
        "backup " + backup.meta.name + " " + delay + (message.empty() ? "" : ": " + message);
    return;
  }
}

Result<std::string> FindMissingKey(kube::Reader& cached, const api::EtcdCluster& cluster,
                                   const std::vector<api::EtcdBackup>& backups) {
  std::set<std::string> names;
  if (cluster.spec.archive) names.insert(cluster.spec.archive->store_ref.name);
  for (const api::EtcdBackup& backup : backups) names.insert(backup.spec.store_ref.name);
  for (const std::string& name : names) {
    const auto store = TRY(kube::FindObject(cached, kube::resources::kEtcdBackupStores,
                                            {cluster.meta.namespace_name, name}));
    const kube::Json* conditions = store ? kube::Find(*store, "/status/conditions") : nullptr;
    if (conditions == nullptr) continue;
    for (const kube::Json& condition : *conditions) {
      if (kube::Text(condition, "/reason") != "KeyReplaced") continue;
      return "EtcdBackupStore " + name + ": " + kube::Text(condition, "/message");
    }
  }
  return std::string();
}

std::string DescribeEarlierCluster(const api::BackupSpec& spec, const api::BackupStatus& status) {
  const std::string& location = status.earlier_cluster_backup;
  if (location.empty()) return "";
  std::string point;  // an older quoratectl does not report it
  if (status.earlier_cluster_time) {
    point = ", up to revision " + std::to_string(status.earlier_cluster_revision) + " at " +
            api::FormatTime(*status.earlier_cluster_time);
  }
  return "EtcdBackupStore " + spec.store_ref.name +
         " has the data of an earlier cluster with this name" + point +
         ", which this cluster lacks. If you do not need it, delete those backups with quoratectl "
         "backup delete. To restore it: kubectl quorate restore " +
         spec.cluster_ref.name + " --store " + spec.store_ref.name + " --path " +
         location.substr(0, location.rfind('/'));
}

runtime::BackupFigures FiguresOf(const status::BackupSummary& summary,
                                 const api::EtcdCluster& cluster) {
  const auto seconds = [](const std::optional<api::Time>& time) -> std::optional<double> {
    if (!time) return std::nullopt;
    return static_cast<double>(time->time_since_epoch().count());
  };
  runtime::BackupFigures figures;
  figures.last_success_unix_seconds = seconds(summary.last.last_successful_time);
  figures.last_success_bytes = static_cast<double>(summary.stored_bytes);
  figures.last_verified_unix_seconds = seconds(summary.last.last_verified_time);
  // Nothing changes while the cluster hibernates, so an archive that ends then is not late.
  if (cluster.spec.replicas > 0) {
    figures.recoverable_unix_seconds = seconds(summary.last.latest_recoverable_time);
    figures.restorable_unix_seconds = seconds(summary.last.newest_restorable_time);
  }
  if (summary.last.restore_seconds > 0) {
    figures.restore_seconds = static_cast<double>(summary.last.restore_seconds);
  }
  figures.scheduled = summary.scheduled;
  if (summary.wanted) figures.failures = static_cast<double>(summary.failures);
  return figures;
}

StoreSummary SummarizeStore(const std::vector<api::EtcdBackup>& backups, const std::string& store) {
  StoreSummary summary;
  const api::EtcdBackup* last = nullptr;
  for (const api::EtcdBackup& backup : backups) {
    if (backup.spec.store_ref.name != store) continue;
    // A run that will be tried again also shows whether the store works.
    const bool retrying = backup.status.phase != api::BackupPhase::kCompleted &&
                          !Finished(backup) && IsStoreReason(backup.status.reason);
    if (retrying) {
      summary.failing = true;
      summary.reason = backup.status.reason;
      summary.message = backup.status.message;
    }
    if (!Finished(backup)) continue;
    if (IsLater(backup, last)) last = &backup;
    if (backup.status.phase != api::BackupPhase::kCompleted) continue;
    summary.last_used = summary.last_used
                            ? std::max(*summary.last_used, *backup.status.completion_time)
                            : *backup.status.completion_time;
  }
  const bool failed = last != nullptr && last->status.phase == api::BackupPhase::kFailed &&
                      IsStoreReason(last->status.reason);
  if (!summary.failing && failed) {
    summary.failing = true;
    summary.reason = last->status.reason;
    summary.message = last->status.message;
  }
  AddCopies(backups, store, summary);
  return summary;
}

}  // namespace quorate::op::controllers::backup
