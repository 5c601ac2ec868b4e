#include "tests/sim/kube_names.h"

#include <algorithm>

#include "operator/api/access_validate.h"
#include "operator/api/restore_validate.h"
#include "operator/api/task_validate.h"
#include "operator/api/validate.h"

namespace quorate::sim {
namespace {

namespace resources = op::kube::resources;

// Validates an empty object with this name, and ignores violations in other fields.
template <typename Kind>
std::string RuleAgainst(const std::string& name) {
  Kind object;
  object.meta.name = name;
  const auto violations = op::api::Validate(object);
  const auto found = std::ranges::find(violations, "metadata.name", &op::api::Violation::path);
  return found == violations.end() ? "" : found->message;
}

}  // namespace

std::string RefusedName(const op::kube::Resource& resource, const std::string& name) {
  if (resource == resources::kEtcdClusters) return RuleAgainst<op::api::EtcdCluster>(name);
  if (resource == resources::kEtcdBackups) return RuleAgainst<op::api::EtcdBackup>(name);
  if (resource == resources::kEtcdBackupSchedules) {
    return RuleAgainst<op::api::EtcdBackupSchedule>(name);
  }
  if (resource == resources::kEtcdRestores) return RuleAgainst<op::api::EtcdRestore>(name);
  if (resource == resources::kEtcdTasks) return RuleAgainst<op::api::EtcdTask>(name);
  if (resource == resources::kEtcdUsers) return RuleAgainst<op::api::EtcdUser>(name);
  if (resource == resources::kEtcdRoles) return RuleAgainst<op::api::EtcdRole>(name);
  return "";
}

}  // namespace quorate::sim
