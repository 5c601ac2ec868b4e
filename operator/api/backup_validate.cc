#include <chrono>

#include "operator/api/check.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

void CheckRun(Check& check, Duration deadline, std::int32_t retries) {
  check.That(deadline >= std::chrono::seconds(10) && deadline <= std::chrono::hours(24),
             "spec.deadline", "deadline must be between 10s and 24h; 30m suits most clusters");
  check.Range(retries, 0, 10, "spec.retries");
}

void CheckCopy(Check& check, const LocalRef& store, const std::optional<LocalRef>& copy) {
  if (!copy) return;
  check.Required(copy->name, "spec.copyStoreRef.name");
  check.That(copy->name != store.name, "spec",
             "copyStoreRef must name another store than storeRef");
}

void CheckRetention(Check& check, const RetentionSpec& retention) {
  check.Range(retention.keep_last, 0, 10000, "spec.retention.keepLast");
  check.Range(retention.daily, 0, 10000, "spec.retention.daily");
  check.Range(retention.weekly, 0, 10000, "spec.retention.weekly");
  check.Range(retention.monthly, 0, 10000, "spec.retention.monthly");
  check.Range(retention.yearly, 0, 10000, "spec.retention.yearly");
  check.QuantityText(retention.max_total_size, "spec.retention.maxTotalSize");
  check.Range(retention.min_keep, 1, 10000, "spec.retention.minKeep");
  check.That(
      !retention.max_age || *retention.max_age >= std::chrono::minutes(1), "spec.retention.maxAge",
      "retention.maxAge must be at least 1m, in hours, minutes and seconds (30 days are 720h); "
      "use keepLast to keep a number of backups");
}

}  // namespace

std::vector<Violation> Validate(const EtcdBackup& backup) {
  Check check;
  check.That(backup.meta.name.size() <= 57, "metadata.name",
             "metadata.name must be at most 57 characters; choose a shorter name");
  check.Required(backup.spec.cluster_ref.name, "spec.clusterRef.name");
  check.Required(backup.spec.store_ref.name, "spec.storeRef.name");
  CheckCopy(check, backup.spec.store_ref, backup.spec.copy_store_ref);
  CheckRun(check, backup.spec.deadline, backup.spec.retries);
  return check.Take();
}

std::vector<Violation> Validate(const EtcdBackupSchedule& schedule) {
  Check check;
  check.That(schedule.meta.name.size() <= 40, "metadata.name",
             "metadata.name must be at most 40 characters; choose a shorter name");
  check.That(schedule.spec.cluster_ref.name.empty() == schedule.spec.cluster_selector.has_value(),
             "spec", "set either clusterRef or clusterSelector");
  check.Required(schedule.spec.store_ref.name, "spec.storeRef.name");
  CheckCopy(check, schedule.spec.store_ref, schedule.spec.copy_store_ref);
  CheckRun(check, schedule.spec.deadline, schedule.spec.retries);
  check.Required(schedule.spec.schedule, "spec.schedule");
  check.Required(schedule.spec.time_zone, "spec.timeZone");
  check.That(schedule.spec.jitter >= Duration(0) && schedule.spec.jitter <= std::chrono::hours(24),
             "spec.jitter", "jitter must be at most 24h, such as 30m");
  if (schedule.spec.verification) {
    check.Range(schedule.spec.verification->every, 1, 1000, "spec.verification.every");
  }
  check.Range(schedule.spec.starting_deadline_seconds, 10, 86400, "spec.startingDeadlineSeconds");
  check.Range(schedule.spec.failed_history_limit, 0, 100, "spec.failedHistoryLimit");
  CheckRetention(check, schedule.spec.retention);
  return check.Take();
}

std::vector<Violation> ValidateChange(const EtcdBackup& before, const EtcdBackup& after) {
  Check check;
  const bool same = before.spec.cluster_ref == after.spec.cluster_ref &&
                    before.spec.store_ref == after.spec.store_ref &&
                    before.spec.deadline == after.spec.deadline &&
                    before.spec.retries == after.spec.retries;
  check.That(
      same, "spec",
      "a backup cannot be changed except for verify and deletionPolicy; make another EtcdBackup");
  check.That(!before.spec.copy_store_ref || before.spec.copy_store_ref == after.spec.copy_store_ref,
             "spec", "copyStoreRef can be added, but not changed; make another EtcdBackup");
  return check.Take();
}

}  // namespace quorate::op::api
