// MakeJobPod: builds every pod that accesses a backup store.
//
//   quoratectl backup COMMAND... --store=... --termination-log=/dev/termination-log
//
// Credentials come from the Secret as environment variables, never as arguments.
//
// Thread: pure functions.
#pragma once

#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"

namespace quorate::op::act {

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
  // If set, the pod has the spec `placement` and its container this security context, and the
  // store's spec.pod adds only what reaches the store. A restore writes a member's volume, and its
  // test has to reach the store in the same way.
  std::optional<kube::Json> runs_as_member{};
  bool replaces_member = false;              // see PlaceAsMember()
  std::optional<std::string> root_secret{};  // whose password a restore sets or checks
};

// The fields of a pod's spec that let it run on the same nodes and with the same settings as the
// cluster's members: node selector, tolerations, priority class, pull secrets, user ids, and what
// spec.pod.spec says about nodes and names. The store's own spec.pod goes before them.
kube::Json PlacementOf(const api::EtcdCluster& cluster, api::UserIds default_ids);

// The pod meets Pod Security's "restricted" profile.
kube::Json MakeJobPod(const JobSpec& job, const api::EtcdBackupStore& store);

// Sets JobSpec::runs_as_member, for members with this spec.
void RunAsMember(const api::ClusterSpec& spec, JobSpec& job);
// Adds all of a member's pod spec to JobSpec::placement, except what a job has of its own.
void PlaceAsMember(const kube::Json& member_spec, JobSpec& job);

// Makes a restore or its test fail if the operator could not log in to the restored cluster, unless
// the restore can set root's password. A quoratectl of 0.6 only tests, and older ones ignore this.
void RequireRootLogin(const api::EtcdCluster& cluster, JobSpec& job);

}  // namespace quorate::op::act
