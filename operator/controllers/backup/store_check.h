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
#include "operator/controllers/backup/job_pod.h"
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

// `job` is from JobRunner::MakeSpec().
kube::Json MakeCheckPod(const api::EtcdBackupStore& store, JobSpec job);
std::string CheckPodName(const api::EtcdBackupStore& store);
// Whether the pod was created for the store's current spec and Secrets.
bool IsCheckOf(const kube::Json& pod, const api::EtcdBackupStore& store);

// A pod that has not exited counts as unable to check the store.
StoreFindings ReadFindings(const JobState& job);
// The findings when no pod could check the store.
StoreFindings Unchecked(const std::string& reason, const std::string& why);

}  // namespace quorate::op::controllers::backup
