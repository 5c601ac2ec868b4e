#include "operator/controllers/backup/backup_summary.h"

#include <algorithm>
#include <array>

#include "backup/contract/contract.h"
#include "operator/api/cluster_identity.h"
#include "operator/backup_plan/scheduled_runs.h"
#include "operator/model/abandoned_backups.h"
#include "operator/model/account_record.h"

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

}  // namespace

status::BackupSummary SummarizeCluster(const std::vector<api::EtcdBackup>& backups,
                                       const api::EtcdCluster& cluster, bool scheduled) {
  status::BackupSummary summary;
  if (const auto accounts = model::AccountRecordOf(cluster); accounts != model::AccountRecord{}) {
    summary.last.accounts = model::FormatAccountRecord(accounts);
  }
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
    if (backup_plan::VerificationResultOf(backup) && IsLater(backup, last_proof))
      last_proof = &backup;
    if (backup_plan::PassedTestRestore(backup) && IsLater(backup, last_restored))
      last_restored = &backup;
  }
  if (last_good != nullptr) {
    summary.last.last_successful_name = last_good->meta.name;
    summary.last.last_successful_time = last_good->status.completion_time;
    summary.last.last_successful_revision = last_good->status.revision;
    summary.stored_bytes = last_good->status.stored_bytes;
  }
  if (last_restored != nullptr) {
    summary.last.last_verified_name = last_restored->meta.name;
    summary.last.last_verified_time = last_restored->status.verification->time;
  }
  if (last != nullptr && last != last_done) {
    summary.problem = "backup " + last->meta.name + " failed: " + last->status.message;
  } else if (last_proof != nullptr && backup_plan::VerificationResultOf(*last_proof) == false) {
    summary.reason = "VerificationFailed";
    summary.problem = "backup " + last_proof->meta.name +
                      " cannot be restored: " + last_proof->status.verification->message;
  }
  summary.failures = std::ranges::count_if(backups, [&](const api::EtcdBackup& backup) {
    return IsOf(backup, cluster) && Finished(backup) &&
           backup.status.phase == api::BackupPhase::kFailed && IsLater(backup, last_done);
  });
  return summary;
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
