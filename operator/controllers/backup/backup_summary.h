// BackupSummary: summarises the EtcdBackup objects of a cluster or of a store.
//
// Thread: any.
#pragma once

#include <string>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/cluster/status/cluster_status.h"
#include "operator/kube/reader.h"
#include "operator/runtime/metrics.h"

namespace quorate::op::controllers::backup {

// `scheduled` says whether an EtcdBackupSchedule names the cluster. Backups of an earlier cluster
// with the same name do not count. The last good one is one to return to: after a return in place
// it is the backup that the cluster returned to, until there is a newer one
// (operator/model/abandoned_backups.h).
status::BackupSummary SummarizeCluster(const std::vector<api::EtcdBackup>& backups,
                                       const api::EtcdCluster& cluster, bool scheduled);

// Reports a backup of a serving cluster that cannot start, or is stuck on its node. It
// fails only much later, and holds up its schedule until then.
void WarnOfStuckRun(kube::Reader& cached, const std::vector<api::EtcdBackup>& backups,
                    const api::EtcdCluster& cluster, api::Time now, status::BackupSummary& summary);

// What a store of the cluster's backups or archive says about a lost key; "": nothing.
Result<std::string> FindMissingKey(kube::Reader& cached, const api::EtcdCluster& cluster,
                                   const std::vector<api::EtcdBackup>& backups);

// The advice for a backup that has found an earlier cluster's backups; "": it has found none.
std::string DescribeEarlierCluster(const api::BackupSpec& spec, const api::BackupStatus& status);

// The figures of the cluster's metrics.
runtime::BackupFigures FiguresOf(const status::BackupSummary& summary,
                                 const api::EtcdCluster& cluster);

struct StoreSummary {
  std::optional<api::Time> last_used;  // when the last backup or copy in it was completed
  // Whether the last run failed because of the store.
  bool failing = false;
  std::optional<api::Time> copy_failed;  // when, if it was the copy of a backup
  std::string reason;                    // CamelCase
  std::string message;                   // sentence
};
// The copy of a backup also reads from the first store, so its failure is only a reason to check
// this one.
StoreSummary SummarizeStore(const std::vector<api::EtcdBackup>& backups, const std::string& store);

}  // namespace quorate::op::controllers::backup
