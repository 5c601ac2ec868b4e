// DecideRestore: decides what an EtcdRestore does next, and what its status says.
//
// An in-place restore has these steps: a test restore (test_restore.h), the plan, its approval
// (restore_approval.h), the safety backup, another test restore unless the first is recent, and
// then the order to the EtcdCluster (model/restore_record.h). From there on the planner does the
// work, and the status only reports it. So an order is executed at most once, and no earlier step
// changes the cluster. Mode Inspect needs no approval, because it only creates a separate cluster.
// Mode Keys is in restore_keys.h.
//
// A restore that has not started within spec.approveWithin fails, because retention cannot delete
// its backup while it waits.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_restore.h"
#include "operator/backup_plan/job.h"
#include "operator/model/history.h"

namespace quorate::op::controllers::restore {

// What the Kubernetes objects say about the backup that is to be restored.
struct SourceInfo {
  std::string problem;  // why it cannot be used; empty if it can
  std::string name;     // "EtcdBackup monday"
  std::string store;
  std::int64_t revision = 0;  // 0: not known
  std::optional<api::Time> time;
  bool foreign = false;         // of another cluster
  std::string path{};           // folder below the store's prefix
  std::int64_t size_bytes = 0;  // of its snapshot; 0: not known
  std::string copy_store{};     // as in plan::RestoreSource
  std::string content_hash{};   // of the keys, if a test restore of the EtcdBackup has passed
};

struct RestoreInput {
  api::EtcdRestore restore;
  std::string invalid;                      // the validation errors of its spec, if any
  std::optional<api::EtcdCluster> cluster;  // read from the API server, not the cache
  SourceInfo source;       // for an undo: that of the last restore; only its store is used
  std::string blocked_by;  // another EtcdRestore that is changing the cluster, if any
  std::optional<api::EtcdBackup> safety;       // the safety backup, once it exists
  std::optional<api::EtcdCluster> inspection;  // the cluster that mode Inspect has created
  backup_plan::JobState job{};                 // of the pod that RestorePodName() names
  std::string job_approval{};  // the approval that the restore had when that pod was created
  // The number of usable volumes of the current and the previous etcd cluster, by cluster ID.
  std::map<std::string, std::int64_t> volumes{};
  std::optional<std::int64_t> live_revision{};  // nullopt: the cluster does not respond
  api::Time now;
  model::History history{};              // of the cluster
  std::optional<Error> history_error{};  // why that cannot be read
};

// Parses the history of input.cluster, if that exists, into `input`.
void LoadHistory(RestoreInput& input);

enum class RestoreAction {
  kNone,
  kCreateSafetyBackup,
  kIssueOrder,
  kRecordStart,  // of mode Keys; kIssueOrder does it too
  kCreateInspectionCluster,
  kCreatePod,  // restore_pod.h
  kDeletePod,  // "
};

struct RestoreDecision {
  RestoreAction action = RestoreAction::kNone;  // taken before the status is written
  api::EtcdRestoreStatus status;
};

RestoreDecision DecideRestore(const RestoreInput& input);

// Whether `other` has started on the same cluster, so that `restore` has to wait for it.
bool HasPrecedence(const api::EtcdRestore& other, const api::EtcdRestore& restore,
                   const model::History& history);
std::string SafetyBackupName(const api::EtcdRestore& restore);
}  // namespace quorate::op::controllers::restore
