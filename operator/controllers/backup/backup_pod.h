// MakeBackupPod, ReadRunPod: make the pod that runs quoratectl, and read its result. Pure.
//
//   quoratectl backup save --endpoints=URL,... --cluster-namespace=NS --cluster-name=NAME
//                          --cluster-uid=UID --store=... --termination-log=/dev/termination-log
//   quoratectl backup verify LOCATION [--checksum-only] --store=... --termination-log=...
//   quoratectl backup delete LOCATION --store=... --termination-log=/dev/termination-log
//
// Credentials come from the Secret as environment variables, never as arguments. The result is one
// JSON object in the termination message (operator/backup_plan/run.h).
//
// Thread: pure functions.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/backup_plan/run.h"
#include "operator/kube/object.h"

namespace quorate::op::controllers::backup {

// On an EtcdBackup that is made before a cluster returns to an earlier state: that state, as
// `quoratectl backup restore` takes it. The backup's manifest keeps it.
inline constexpr const char* kAnnotationReturnsTo = "quorate.dev/returns-to";

struct BackupPodRequest {
  std::string name;
  std::string image;
  std::vector<std::string> command;  // after "quoratectl backup"
  std::chrono::seconds deadline{1800};
  std::int64_t scratch_bytes =
      0;                 // the room it needs on its node's disk, for /tmp; 0: next to none
  kube::Json placement;  // see PlacementOf(); if it is no object: anywhere
  api::UserIds user_ids = api::UserIds::kFixed;  // unless `placement` has them
  std::optional<api::EtcdCluster> connects_to;   // whose members the pod calls, as root
};

// The fields of a pod's spec that let it run on the same nodes and with the same settings as the
// cluster's members: node selector, tolerations, priority class, pull secrets, user ids, and what
// spec.pod.spec says about nodes and names. The store's own spec.pod goes before them.
kube::Json PlacementOf(const api::EtcdCluster& cluster, api::UserIds default_ids);

// The pod for the request. The EtcdBackup owns it, and it meets Pod Security's "restricted"
// profile.
kube::Json MakeBackupPod(const api::EtcdBackup& backup, const api::EtcdBackupStore& store,
                         const BackupPodRequest& request);

// Tells a container that saves or archives about the cluster's timelines, if it has ever branched.
void AddTimelines(const api::EtcdCluster& cluster, kube::Json& container);

// The state of any pod that runs quoratectl, judged by that container and not by injected sidecars.
// A sidecar may still run when the result has ended(), so the caller deletes the pod.
backup_plan::RunPod ReadRunPod(const kube::Json& pod);

}  // namespace quorate::op::controllers::backup
