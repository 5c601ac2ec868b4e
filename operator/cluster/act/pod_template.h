// AddPodTemplate: merges the user's pod settings into a pod that the operator has built.
//
// api/pod_overrides.h says what can be merged. Init containers of the spec come before the
// operator's own, because the download of a backup may need a proxy or an agent that runs as a
// sidecar (restartPolicy Always).
//
// Thread: pure functions.
#pragma once

#include "operator/api/etcd_backup_store.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"

namespace quorate::op::act {

// spec.pod.spec of an EtcdCluster, for the complete pod of a member.
void AddPodTemplate(const api::ClusterSpec& spec, kube::Json& pod);

// spec.pod of an EtcdBackupStore, for the complete pod that uses the store. Its first container
// runs quoratectl.
void AddPodTemplate(const api::BackupStoreSpec& store, kube::Json& pod);

}  // namespace quorate::op::act
