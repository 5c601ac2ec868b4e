#include "operator/backup_plan/restorable.h"

#include <algorithm>
#include <utility>

#include "backup/contract/contract.h"
#include "operator/backup_plan/scheduled_runs.h"

namespace quorate::op::backup_plan {

namespace contract = backup_contract;

namespace {

using api::BackupObstacle;
using api::BackupPhase;
using api::VerificationPhase;

constexpr const char* kStoreMoved = "StoreMoved";
constexpr const char* kRenewalSuffix = "-renew";

bool IsObstacleReason(const std::string& reason) {
  return reason == kStoreMoved || reason == contract::kReasonKeyMissing ||
         reason == contract::kReasonNotEncrypted;
}

bool LacksKey(const api::EtcdBackupStore& store, const api::StoreSettings& stored) {
  const auto& encryption = store.spec.encryption;
  if (!encryption) return true;
  if (const auto& program = encryption->keys_from) {
    return stored.key != encryption->key && std::ranges::count(program->old_keys, stored.key) == 0;
  }
  return std::ranges::any_of(store.status.keys, [&](const api::StoreKeyStatus& key) {
    return key.missing_since && key.fingerprint == stored.key_fingerprint;
  });
}

std::optional<BackupObstacle> ObstacleOf(const api::EtcdBackup& backup,
                                         const api::EtcdBackupStore& store,
                                         const std::string& address) {
  const auto stored = StoredWith(backup, store);
  if (!stored) return std::nullopt;
  const std::string name = "EtcdBackupStore " + store.meta.name;
  if (stored->address != address) {
    return BackupObstacle{kStoreMoved,
                          name + " no longer points to " + stored->address +
                              "; change it back, or move the data and repeat the verification"};
  }
  if (stored->key.empty() && store.spec.encryption && !store.spec.encryption->allow_unencrypted) {
    return BackupObstacle{contract::kReasonNotEncrypted,
                          name +
                              " now rejects unencrypted backups; set "
                              "spec.encryption.allowUnencrypted to use this one"};
  }
  if (stored->key.empty() || !LacksKey(store, *stored)) return std::nullopt;
  return BackupObstacle{contract::kReasonKeyMissing,
                        name + " no longer has the backup's key " + stored->key + "; add it again"};
}

// The report counts as the first of the two attempts that make a verification fail.
void VerifyAgain(const std::string& reason, const std::string& message, api::BackupStatus& status) {
  const std::int32_t attempt = status.verification ? status.verification->attempt : 0;
  status.verification = api::VerificationStatus{
      VerificationPhase::kPending, api::VerifyMode::kRestore, attempt, {}, "", reason, message};
}

}  // namespace

std::optional<api::StoreSettings> StoredWith(const api::EtcdBackup& backup,
                                             const api::EtcdBackupStore& store) {
  return backup.status.stored_with ? backup.status.stored_with : store.status.first_settings;
}

api::BackupStatus Reassess(const api::EtcdBackup& backup, const RestorableFacts& facts) {
  api::BackupStatus status = backup.status;
  if (facts.store) status.obstacle = ObstacleOf(backup, *facts.store, facts.settings.address);
  // spec.verify None does not clear this verification, so any change of the spec repeats it.
  const bool is_asked_again = status.damage_reported_time &&
                              VerificationResultOf(backup) == false &&
                              status.observed_generation != backup.meta.generation;
  if (facts.damaged > status.damage_reported_time || is_asked_again) {
    status.damage_reported_time = std::max(facts.damaged, status.damage_reported_time);
    VerifyAgain(contract::kReasonBackupDamaged, "a restore from this backup found damage", status);
  }
  if (!status.verification) return status;
  api::VerificationStatus& result = *status.verification;
  const bool is_withdrawn =
      result.phase == VerificationPhase::kFailed && IsObstacleReason(result.reason);
  if (status.obstacle && (is_withdrawn || result.phase == VerificationPhase::kPassed)) {
    result.phase = VerificationPhase::kFailed;
    result.reason = status.obstacle->reason;
    result.message = status.obstacle->message;
  } else if (is_withdrawn) {
    result.phase = VerificationPhase::kPassed;
    result.reason.clear();
    result.message = "the store can read the backup again, so its earlier verification holds";
  }
  return status;
}

JobDecision<api::BackupStatus> DecideRenewal(const RunInput& input, const RestorableFacts& facts) {
  api::BackupStatus status = input.backup.status;
  api::RenewalStatus last = status.renewal.value_or(api::RenewalStatus{});
  if (!facts.renew_after || !status.verification || !PassedTestRestore(input.backup)) {
    if (IsRenewing(input.backup) && CleanUpAction(input) == RunAction::kNothing)
      status.renewal.reset();
    return {CleanUpAction(input), "", std::move(status), {}};
  }
  api::VerificationStatus& result = *status.verification;
  Attempts job{last.phase, last.attempt, last.time, last.reason, last.message};
  if (!IsRenewing(input.backup)) {
    const Time tested = std::max(last.time, result.time).value_or(input.now);
    // The first verification leaves out the archive, because its hashes describe the backup.
    const bool at_once =
        facts.with_archive && (!status.renewal || facts.cluster_damaged > last.time);
    const Time due =
        at_once ? input.now : std::chrono::ceil<std::chrono::seconds>(tested + *facts.renew_after);
    // Each renewal numbers its pods from 1, so the last one's must be gone.
    if (input.now < due || CleanUpAction(input) != RunAction::kNothing) {
      return {CleanUpAction(input), "", std::move(status),
              std::max(due, input.now + std::chrono::seconds(5))};
    }
    job = {};
  }
  RetryPolicy policy{input.backup.meta.name + kRenewalSuffix};
  policy.kind = backup::failure::JobKind::kRenewal;
  const auto step = DecideJob(input, policy, job);
  job = step.status;
  if (const auto report = ReportOf(input.pod); report && job.phase == BackupPhase::kCompleted) {
    result.time = job.time;
    result.restored_until = report->restored_until;
    result.restore_seconds = report->restore_seconds;
    last.archive_problem.clear();
  } else if (job.phase == BackupPhase::kFailed) {
    last.archive_problem = facts.with_archive ? job.message : "";
    VerifyAgain(job.reason, job.message, status);
  }
  status.renewal = api::RenewalStatus{job.phase,  job.attempt, job.time,
                                      job.reason, job.message, last.archive_problem};
  return {step.action, step.pod, std::move(status), step.look_again};
}

std::string RenewalPodName(const api::EtcdBackup& backup) {
  const auto& renewal = backup.status.renewal;
  return renewal ? JobPodName(backup.meta.name + kRenewalSuffix, renewal->attempt) : "";
}

bool IsRenewing(const api::EtcdBackup& backup) {
  const auto& renewal = backup.status.renewal;
  return renewal &&
         (renewal->phase == BackupPhase::kPending || renewal->phase == BackupPhase::kRunning);
}

bool IsRestorable(const api::EtcdBackup& backup) {
  return backup.status.phase == BackupPhase::kCompleted && backup.status.completion_time &&
         !backup.meta.deleted && !backup.status.obstacle && VerificationResultOf(backup) != false;
}

}  // namespace quorate::op::backup_plan
