// ArchiveReports: the latest status report of each archive pod, or why there can be no such pod.
//
// ArchiveController polls every pod regularly and keeps the reports here. A report is written
// to the pod's annotations only if it has changed significantly, or after ten minutes, so that
// 1,000 archives do not cost the API server 1,000 writes a minute. After a restart of the operator,
// those annotations are all that is known until the pods have been polled again.
//
// Thread: any.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include "foundation/base/mutex.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/archive_summary.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// The reason of the event, and of the condition BackupHealthy, while an archive has a blocker.
inline constexpr const char* kArchiveBlocked = "ArchiveBlocked";

class ArchiveReports {
 public:
  using Time = std::chrono::system_clock::time_point;

  // `uid` is the pod's. Reports that are more than an hour old are dropped.
  void Record(const std::string& uid, std::string text, Time polled);
  // Overwrites the pod's annotations with the report kept here, if there is one.
  void ApplyNewest(kube::Json& pod) const;

  // The status has the end of a current archive only to within ten minutes. So this remembers the
  // end in `summary`, and puts it back once the pod is gone and only the status is left.
  void KeepWindow(const api::EtcdCluster& cluster, Time now, ArchiveSummary& summary);

  // When this operator first saw spec.archive of the cluster: `now`, on the first call.
  api::Time EnabledAt(const kube::ObjectRef& cluster, api::Time now);

  // Records why the pod that spec.archive describes cannot be created; "" if nothing prevents it.
  void SetBlocker(const kube::ObjectRef& cluster, std::string blocker);
  // The same for the EtcdBackup that the archive needs as its base.
  void SetBaseBackupBlocker(const kube::ObjectRef& cluster, std::string blocker);
  // For a cluster that is deleted or has no archive.
  void Forget(const kube::ObjectRef& cluster);
  // If nothing was recorded since the operator started, returns what the cluster's status says.
  std::string BlockerOf(const api::EtcdCluster& cluster) const;

 private:
  struct Report {
    std::string text;
    Time polled;
  };

  struct WindowEnd {
    std::optional<api::Time> first;
    api::Time latest;
    std::int64_t revision = 0;
    Time seen;
  };

  mutable Mutex mutex_;
  std::map<std::string, WindowEnd> ends_ QUORATE_GUARDED_BY(mutex_);  // by the cluster's UID
  std::map<std::string, Report> reports_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, std::string> blockers_ QUORATE_GUARDED_BY(mutex_);  // by cluster
  std::map<std::string, std::string> base_blockers_ QUORATE_GUARDED_BY(mutex_);
  std::map<std::string, api::Time> enabled_ QUORATE_GUARDED_BY(mutex_);
};

// Whether `text` differs from `before` in more than the progress of the archive.
bool IsSignificantChange(const std::string& before, const std::string& text);

}  // namespace quorate::op::controllers::backup
