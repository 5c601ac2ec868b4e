// DecideReturn: what an EtcdRestore does next, and what its status says.
//
// The steps of an in-place restore: a test restore (return_trial.h), the plan, its approval
// (restore_approval.h), the safety backup, another test restore unless the first is recent, and
// then the order to the EtcdCluster (api/restore_record.h). From there on the planner works, and
// the status only follows. So an order is carried out at most once, and nothing before it changes
// the cluster. Mode Inspect needs no approval, because it only makes another cluster. Mode Keys is
// in return_keys.h.
//
// A restore that could not begin within spec.approveWithin is given up, because retention keeps its
// backup as long as it waits.
//
// Thread: pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "api/backup_kinds.h"
#include "api/etcd_cluster.h"
#include "api/restore_kinds.h"
#include "backup/run.h"

namespace quorate::controllers {

// The backup that is named, as far as its object tells.
struct ReturnSource {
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

struct ReturnInput {
  api::EtcdRestore restore;
  std::string invalid;                      // what is wrong with its spec; "": nothing
  std::optional<api::EtcdCluster> cluster;  // read from the API server; for Inspect see `side`
  ReturnSource source;     // for an undo: of the return that is taken back; only its store counts
  std::string blocked_by;  // another EtcdRestore that works on the cluster; "": none
  std::optional<api::EtcdBackup> safety;  // of the present state, if it was made
  std::optional<api::EtcdCluster> side;   // the cluster that mode Inspect made
  std::optional<backup::RunPod> pod{};    // the one that ReturnPodName() names
  std::string pod_approval{};             // the approval that the restore had when it was created
  bool pod_ending = false;                // one is being deleted; its report has been used
  std::string pod_problem{};  // why that pod cannot be made, as a sentence; "": not known
  bool pod_refused = false;   // by Kubernetes
  api::Time now;
};

enum class ReturnAction {
  kNone,
  kMakeSafetyBackup,
  kHandOver,
  kRecordStart,  // of mode Keys; kHandOver does it too
  kMakeSideCluster,
  kMakePod,    // return_pod.h
  kDeletePod,  // "
};

struct ReturnDecision {
  ReturnAction action = ReturnAction::kNone;  // to be done before the status is written
  api::ReturnStatus status;
};

ReturnDecision DecideReturn(const ReturnInput& input);

// Whether `other` has begun with the cluster, so that `restore` has to wait for it.
bool IsBefore(const api::EtcdRestore& other, const api::EtcdRestore& restore,
              const api::EtcdCluster& cluster);
std::string SafetyBackupName(const api::EtcdRestore& restore);
// The newest revision that clients of the cluster may know, as far as backups tell; 0: not known.
std::int64_t NewestRevision(const api::EtcdCluster& cluster,
                            const std::optional<api::EtcdBackup>& safety);

}  // namespace quorate::controllers
