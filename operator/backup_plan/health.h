// Health: the condition Healthy of an EtcdBackupSchedule, computed from its runs.
//
// Thread: pure.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/backup_plan/scheduled_runs.h"

namespace quorate::op::backup_plan {

struct Health {
  api::ConditionStatus status = api::ConditionStatus::kUnknown;
  std::string reason;   // CamelCase
  std::string message;  // sentence

  bool operator==(const Health&) const = default;
};

// The health for one cluster. A failed verification counts until a newer run is verified, and a
// failed run until the next one completes.
Health HealthOf(const Runs& runs);

// Why no runs start, whatever the schedule says: the cluster `name` does not exist or is
// hibernated. Returns nullopt if runs may start.
std::optional<Health> WhyRunsArePaused(const std::optional<api::EtcdCluster>& cluster,
                                       const std::string& name);

// The health of a schedule whose selector finds these clusters. Each comes with its name.
Health CombineHealth(const std::vector<std::pair<std::string, Health>>& clusters);

// The newest backup whose verification has passed or failed; nullptr if there is none.
const api::EtcdBackup* NewestWithVerificationResult(const Runs& backups);

}  // namespace quorate::op::backup_plan
