// MakeJobPod, ReadJob: build a pod that runs `quoratectl backup`, and read its state.
//
//   quoratectl backup COMMAND... --store=... --termination-log=/dev/termination-log
//
// Credentials come from the Secret as environment variables, never as arguments. The result is one
// JSON object in the termination message (operator/backup_plan/job.h).
//
// Thread: pure functions.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/backup_plan/job.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

using backup_plan::JobAbsent;
using backup_plan::JobBlocked;
using backup_plan::JobFailed;
using backup_plan::JobRunning;
using backup_plan::JobState;
using backup_plan::JobSucceeded;

// On an EtcdBackup that is made before a cluster returns to an earlier state: that state, as
// `quoratectl backup restore` takes it. The backup's manifest keeps it.
inline constexpr const char* kAnnotationReturnsTo = "quorate.dev/returns-to";

struct JobSpec {
  kube::Json owner{};  // one of our custom resources, as api::ToJson() returns it
  std::string name{};  // of the pod
  std::string image{};
  kube::Json placement{};              // see PlacementOf(); if it is no object: anywhere
  std::vector<std::string> command{};  // after "quoratectl backup"; passed literally
  std::map<std::string, std::string> environment{};  // passed literally
  api::Labels labels{};
  api::Labels annotations{};
  std::chrono::seconds deadline{1800};
  std::int64_t scratch_bytes = 0;  // the space that it needs in /tmp; 0: next to none
  std::optional<api::EtcdCluster> connects_to{};  // whose members the pod calls, as root
  // The target of `copy` and `archive`, and the fallback of other commands: see
  // operator/cluster/act/second_store.h.
  std::optional<api::BackupStoreSpec> second_store{};
  std::optional<api::Time> second_store_after{};
};

// On a pod whose log or report names keys of etcd, so that the support bundle leaves it out.
inline constexpr const char* kLabelNamesKeys = "quorate.dev/names-keys";

// The fields of a pod's spec that let it run on the same nodes and with the same settings as the
// cluster's members: node selector, tolerations, priority class, pull secrets, user ids, and what
// spec.pod.spec says about nodes and names. The store's own spec.pod goes before them.
kube::Json PlacementOf(const api::EtcdCluster& cluster, api::UserIds default_ids);

// The pod meets Pod Security's "restricted" profile.
kube::Json MakeJobPod(const JobSpec& job, const api::EtcdBackupStore& store);

// Tells the job about the cluster's timelines, if it has ever branched.
void AddTimelines(const api::EtcdCluster& cluster, JobSpec& job);

// Judges the pod by quoratectl's container. An injected sidecar may still run when the job has
// ended, so the caller deletes the pod.
JobState ReadJob(const kube::Json& pod);

}  // namespace quorate::op::controllers::backup
