#include "operator/api/check.h"
#include "operator/api/generated/schema_checks.h"
#include "operator/api/validate.h"

namespace quorate::op::api {
namespace {

void CheckCopy(Check& check, const LocalRef& store, const std::optional<LocalRef>& copy) {
  check.That(!copy || copy->name != store.name, "spec",
             "copyStoreRef must name a different store than storeRef");
}

}  // namespace

std::vector<Violation> Validate(const EtcdBackup& backup) {
  Check check;
  CheckSchema(check, backup);
  CheckCopy(check, backup.spec.store_ref, backup.spec.copy_store_ref);
  return check.Take();
}

std::vector<Violation> Validate(const EtcdBackupSchedule& schedule) {
  Check check;
  CheckSchema(check, schedule);
  check.That(schedule.spec.cluster_ref.name.empty() == schedule.spec.cluster_selector.has_value(),
             "spec", "set either clusterRef or clusterSelector");
  CheckCopy(check, schedule.spec.store_ref, schedule.spec.copy_store_ref);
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
      "a backup cannot be changed except for verify and deletionPolicy; create a new EtcdBackup");
  check.That(!before.spec.copy_store_ref || before.spec.copy_store_ref == after.spec.copy_store_ref,
             "spec", "copyStoreRef can be added, but not changed; create a new EtcdBackup");
  return check.Take();
}

}  // namespace quorate::op::api
