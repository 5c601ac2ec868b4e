// Scheduled runs: the EtcdBackups that an EtcdBackupSchedule creates, for one cluster or for many.
//
// DecideForCluster() applies Decide() of schedule.h to one cluster. Each cluster has its own delay
// within spec.jitter, derived from its UID, so that the backups of a thousand clusters do not start
// in the same second. With a clusterSelector, status.lastScheduleTime covers all clusters together.
// The record for each cluster is then its runs, which say when they were due.
//
// Thread: pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/backup_plan/schedule.h"
#include "operator/schedule/time_zone.h"

namespace quorate::op::backup_plan {

using Runs = std::vector<api::EtcdBackup>;

// Whether the schedule backs up this cluster, which is in the same namespace.
bool Selects(const api::BackupScheduleSpec& spec, const api::EtcdCluster& cluster);

// At least 0 s and less than `jitter`, always the same for one UID.
std::chrono::seconds JitterOf(api::Duration jitter, std::string_view cluster_uid);

// `runs` are all runs of the schedule for this cluster. `next` is when the cluster's next run
// begins, its delay included.
Result<ScheduleDecision> DecideForCluster(const api::EtcdBackupSchedule& schedule,
                                          const schedule::TimeZone& zone,
                                          const api::EtcdCluster& cluster, const Runs& runs,
                                          Time now);

// Builds the cluster's run for the time `due`. With a selector, its name ends in an eight-character
// hash of the schedule and the cluster.
api::EtcdBackup MakeRun(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                        const Runs& runs, Time due);

// How the next run is verified (spec.verification). Verified are the first successful run, then
// every nth, and the one after a failed verification.
api::VerifyMode NextVerifyMode(const std::optional<api::VerificationSpec>& wanted,
                               const Runs& runs);

// Neither completed, failed nor deleted.
bool IsActive(const api::EtcdBackup& run);
// When the run was due; nullopt if no schedule created it.
std::optional<Time> DueTimeOf(const api::EtcdBackup& run);
std::optional<Time> LastDueTime(const Runs& runs);
// Whether the backup passed its verification; nullopt if there is no result, or none was requested.
std::optional<bool> VerificationResultOf(const api::EtcdBackup& backup);
// Whether the backup was verified by a test restore.
bool PassedTestRestore(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
