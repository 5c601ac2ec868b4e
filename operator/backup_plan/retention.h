// Expired, Surplus: apply a schedule's retention to the EtcdBackups of one cluster.
//
// The rules are in backup/retention. This file orders the backups for them. Backups are compared by
// revision; the time only breaks ties, and drives the age and calendar rules. Revisions go back
// when a restore is undone, and when a recovery loses changes. So backups of a discarded history
// count as older than all others, and those from before the last recovery are ordered by time
// alone. The backups of the current timeline are the newest, whenever they were completed, so its
// newest base backup is always kept.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "backup/retention/retention.h"
#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::backup_plan {

using api::Time;

// Returns the names of the expired backups, oldest first. `backups` must be all completed backups
// of one cluster. verifying: newer backups will get a test restore.
std::vector<std::string> Expired(const api::RetentionSpec& spec,
                                 std::vector<backup::retention::Backup> backups,
                                 const schedule::TimeZone& zone, Time now, bool verifying = false);

// Returns the failed runs beyond the newest `limit`, oldest first.
std::vector<std::string> ExpiredFailures(std::vector<backup::retention::Backup> failed,
                                         std::int32_t limit);

struct ExpiredRun {
  std::string name;  // of an EtcdBackup object
  std::string why;

  bool operator==(const ExpiredRun&) const = default;
};

// Returns the runs of a schedule that may be deleted; `runs` is the complete list for this cluster.
// Nothing is deleted while the cluster is unavailable. The backups of an earlier cluster with the
// same name count only if this one has taken its data, and not while they may have writes that it
// lacks.
std::vector<ExpiredRun> Surplus(const api::EtcdBackupSchedule& schedule,
                                const api::EtcdCluster& cluster,
                                const std::vector<api::EtcdBackup>& runs,
                                const schedule::TimeZone& zone, Time now);

}  // namespace quorate::op::backup_plan
