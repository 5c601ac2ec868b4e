// StoreCheck: the pod that runs `quoratectl backup check` for an EtcdBackupStore, and its findings.
//
// The pod writes, reads, lists and deletes a small object in the store, and compares the clocks.
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/controllers/backup/backup_pod.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// Finding: the status, reason and message of a condition.
struct Finding {
  api::ConditionStatus status = api::ConditionStatus::kUnknown;
  std::string reason;
  std::string message;

  bool operator==(const Finding&) const = default;
};

struct StoreFindings {
  std::optional<Finding> reachable;  // nullopt: the check says nothing about it
  Finding writable;
  Finding clock;
};

// A pod of quoratectl that the store owns.
kube::Json MakeStorePod(const api::EtcdBackupStore& store, const BackupPodRequest& request);
// `where` has the image, the placement and the user IDs.
kube::Json MakeCheckPod(const api::EtcdBackupStore& store, BackupPodRequest where);
std::string CheckPodName(const api::EtcdBackupStore& store);
// Whether the pod was created for the store's current spec and Secrets.
bool IsCheckOf(const kube::Json& pod, const api::EtcdBackupStore& store);

// A pod that has not exited counts as unable to check the store.
StoreFindings ReadFindings(const kube::Json& pod);
// The findings when no pod could check the store.
StoreFindings Unchecked(const std::string& reason, const std::string& why);

}  // namespace quorate::op::controllers::backup
