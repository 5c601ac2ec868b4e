// ArchiveSummary: what a cluster's archive is worth: between which times the cluster can return to
// any moment, and what is wrong with it.
//
// It is made of the cluster's full backups and of the last answer of the archive's pod, which is in
// its annotations (archive_reports.h).
//
// Thread: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/cluster/status/cluster_status.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

struct ArchiveSummary {
  // The newest range of restore points; nullopt: there is none. After a restore or a recovery it is
  // that of the previous timeline, until the new one has its base backup.
  std::optional<api::Time> first;
  std::optional<api::Time> latest;
  std::int64_t revision = 0;       // archived up to here
  bool needs_base_backup = false;  // no backup leads into the archive of the current timeline
  // The latest moment that a return from the second store reaches; nullopt: none.
  std::optional<api::Time> copied;
  std::string problem;  // sentence; "": there is none
  bool ahead = false;   // the times of the archive are in the future, because a clock was wrong
};

// pod: the archive's; null: there is none. REQUIRES: cluster.spec.archive.
ArchiveSummary SummarizeArchive(const api::EtcdCluster& cluster, const kube::Json* pod,
                                const std::vector<api::EtcdBackup>& backups, api::Time now);

// For the status: the moment up to which the cluster can return changes all the time. What was
// written before stays for ten minutes, as long as it is true and nothing else changes.
void KeepRecentStatus(const api::LastBackupStatus& written, api::LastBackupStatus& present);

// Adds it to the summary of the backups. A problem of the backups themselves comes first.
void AddArchive(const ArchiveSummary& archive, status::BackupSummary& backups);

}  // namespace quorate::op::controllers::backup
