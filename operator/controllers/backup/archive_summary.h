// ArchiveSummary: a cluster's point-in-time recovery window, and any problem with its archive.
//
// It is computed from the cluster's full backups and from the archive pod's latest report, which is
// in the pod's annotations (archive_reports.h).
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
  // The latest restore point in the second store, if there is one.
  std::optional<api::Time> copied;
  std::string problem;    // a sentence; empty if the archive is healthy
  bool ahead = false;     // the times of the archive are in the future, because a clock was wrong
  bool overdue = false;   // it has had enough time to start, so a problem counts without a backup
  bool starting = false;  // it is new, and has met no error while it gets its first base backup
  bool current = false;   // it keeps up with the cluster
  std::string blocker;    // ArchiveReports::BlockerOf(); SummarizeArchive() leaves it empty
  bool is_reported = false;  // by a pod; otherwise the window is that of the status
};

// `pod` is the archive pod, or null if there is none. `enabled` is ArchiveReports::EnabledAt().
// REQUIRES: cluster.spec.archive is set.
ArchiveSummary SummarizeArchive(const api::EtcdCluster& cluster, const kube::Json* pod,
                                const std::vector<api::EtcdBackup>& backups, api::Time now,
                                std::optional<api::Time> enabled = std::nullopt);

// Limits status writes. The latest restore point advances constantly, so the value that was written
// is kept for ten minutes, as long as it is still true and nothing else changes.
void KeepRecentStatus(const api::LastBackupStatus& written, api::LastBackupStatus& current);

// Adds the archive to the summary of the backups. A problem of the backups takes precedence.
void AddArchive(const ArchiveSummary& archive, status::BackupSummary& backups);

// Since when the report of a running archiver is overdue; nullopt: it is not.
std::optional<api::Time> UnreachedSince(const kube::Json& pod, api::Time now);

}  // namespace quorate::op::controllers::backup
