// ReadJob: the state of a pod from MakeJobPod(). Its result is one JSON object in the termination
// message (operator/backup_plan/job.h).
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
#include "operator/cluster/act/store_pod.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

using act::JobSpec;
using act::MakeJobPod;
using act::PlacementOf;
using backup_plan::JobAbsent;
using backup_plan::JobBlocked;
using backup_plan::JobFailed;
using backup_plan::JobRunning;
using backup_plan::JobState;
using backup_plan::JobSucceeded;

// On the objects that an EtcdRestore creates: its UID.
inline constexpr const char* kAnnotationMadeFor = "quorate.dev/made-for";

// On an EtcdBackup that is made before a cluster returns to an earlier state: that state, as
// `quoratectl backup restore` takes it. The backup's manifest keeps it.
inline constexpr const char* kAnnotationReturnsTo = "quorate.dev/returns-to";

// On a pod whose log or report names keys of etcd, so that the support bundle leaves it out.
inline constexpr const char* kLabelNamesKeys = "quorate.dev/names-keys";
// Ends the name of the pod that writes the keys of an EtcdRestore to a cluster.
inline constexpr const char* kPutBackPodSuffix = "-put-back";

// Tells the job about the cluster's origin, and its timelines if it has ever branched.
void AddTimelines(const api::EtcdCluster& cluster, JobSpec& job);

// The status of the container that runs quoratectl; nullptr: it has none yet. Webhooks may have
// added other containers.
const kube::Json* JobContainerStatus(const kube::Json& pod);

// Judges the pod by quoratectl's container. An injected sidecar may still run when the job has
// ended, so the caller deletes the pod.
JobState ReadJob(const kube::Json& pod);

}  // namespace quorate::op::controllers::backup
