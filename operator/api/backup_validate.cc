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

}  // namespace quorate::op::api
