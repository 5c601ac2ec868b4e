// Fleet: the runs of an EtcdBackupSchedule, for one cluster or for each of many.
//
// DecideForCluster() is schedule.h's Decide() for one cluster. Each cluster has a delay of its own
// within spec.jitter, made from its UID, so that the backups of a thousand clusters do not begin in
// the same second. With a clusterSelector, status.lastScheduleTime speaks of all clusters together;
// then the runs themselves, which say when they were due, are the record of each cluster.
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

// Whether the schedule makes backups of this cluster, which is in the same namespace.
bool Selects(const api::BackupScheduleSpec& spec, const api::EtcdCluster& cluster);

// At least 0 s and less than `jitter`, always the same for one UID.
std::chrono::seconds JitterOf(api::Duration jitter, std::string_view cluster_uid);

// `runs` are all runs of the schedule for this cluster. `next` is when the cluster's next run
// begins, its delay included.
Result<ScheduleDecision> DecideForCluster(const api::EtcdBackupSchedule& schedule,
                                          const schedule::TimeZone& zone,
                                          const api::EtcdCluster& cluster, const Runs& runs,
                                          Time now);

// The run of this cluster that was due then, as a new object. With a selector its name has eight
// letters and digits that stand for schedule and cluster.
api::EtcdBackup MakeRun(const api::EtcdBackupSchedule& schedule, const api::EtcdCluster& cluster,
                        const Runs& runs, Time due);

// How the next run is to be proven (spec.verification): the first good one, then every nth, and the
// next one after a failed proof.
api::VerifyMode NextVerifyMode(const std::optional<api::VerificationSpec>& wanted,
                               const Runs& runs);

// Neither completed, failed nor deleted.
bool IsActive(const api::EtcdBackup& run);
// When the run was due; nullopt: no schedule made it.
std::optional<Time> DueTimeOf(const api::EtcdBackup& run);
std::optional<Time> LastDueTime(const Runs& runs);
// How the backup's proof came out, true for good; nullopt: it has not, or none was asked for.
std::optional<bool> VerificationResultOf(const api::EtcdBackup& backup);
// Whether it passed a trial restore.
bool PassedTestRestore(const api::EtcdBackup& backup);

}  // namespace quorate::op::backup_plan
