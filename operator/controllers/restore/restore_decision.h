// DecideRestore: what an EtcdRestore does next, and what its status says.
//
// The steps of an in-place restore: a test restore (test_restore.h), the plan, its approval
// (restore_approval.h), the safety backup, another test restore unless the first is recent, and
// then the order to the EtcdCluster (operator/model/restore_record.h). From there on the planner
// works, and the status only follows. So an order is carried out at most once, and nothing before
// it changes the cluster. Mode Inspect needs no approval, because it only makes another cluster.
// Mode Keys is in restore_keys.h.
//
// A restore that could not begin within spec.approveWithin is given up, because retention keeps its
// backup as long as it waits.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_restore.h"
#include "operator/backup_plan/run.h"

namespace quorate::op::controllers::restore {

// The backup that is named, as far as its object tells.
struct SourceInfo {
  std::string problem;  // sentence; "": it can be used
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
  std::string invalid;  // what is wrong with its spec; "": nothing
  std::optional<api::EtcdCluster>
      cluster;             // read from the API server; for Inspect see `inspection`
  SourceInfo source;       // for an undo: of the return that is taken back; only its store counts
  std::string blocked_by;  // another EtcdRestore that works on the cluster; "": none
  std::optional<api::EtcdBackup> safety;       // of the present state, if it was made
  std::optional<api::EtcdCluster> inspection;  // the cluster that mode Inspect made
  std::optional<backup_plan::RunPod> pod{};    // the one that RestorePodName() names
  std::string pod_approval{};    // the approval that the restore had when it was created
  bool pod_terminating = false;  // one is being deleted; its report has been used
  std::string pod_problem{};     // why that pod cannot be made, as a sentence; "": not known
  bool pod_refused = false;      // by Kubernetes
  // The IDs of the current and the previous etcd cluster, if none of their volumes can be used.
  std::set<std::string> without_volumes{};
  api::Time now;
};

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
  RestoreAction action = RestoreAction::kNone;  // to be done before the status is written
  api::EtcdRestoreStatus status;
};

RestoreDecision DecideRestore(const RestoreInput& input);

// Whether `other` has begun with the cluster, so that `restore` has to wait for it.
bool HasPrecedence(const api::EtcdRestore& other, const api::EtcdRestore& restore,
                   const api::EtcdCluster& cluster);
std::string SafetyBackupName(const api::EtcdRestore& restore);
// The newest revision that clients of the cluster may know, as far as backups tell; 0: not known.
std::int64_t NewestRevision(const api::EtcdCluster& cluster,
                            const std::optional<api::EtcdBackup>& safety);

}  // namespace quorate::op::controllers::restore
