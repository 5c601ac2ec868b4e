// Health: what the runs of an EtcdBackupSchedule say about it; its condition Healthy.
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

// From the runs for one cluster. A failed proof counts until a newer run is proven, a failed run
// until the next one is complete.
Health HealthOf(const Runs& runs);

// Why no runs are wanted now, whatever the schedule says: the cluster `name` does not exist, or
// sleeps. nullopt: they are wanted.
std::optional<Health> WhyRunsArePaused(const std::optional<api::EtcdCluster>& cluster,
                                       const std::string& name);

// The health of a schedule whose selector finds these clusters. Each comes with its name.
Health CombineHealth(const std::vector<std::pair<std::string, Health>>& clusters);

// The newest backup whose proof has come out, good or bad; nullptr: none.
const api::EtcdBackup* NewestWithVerificationResult(const Runs& backups);

}  // namespace quorate::op::backup_plan
