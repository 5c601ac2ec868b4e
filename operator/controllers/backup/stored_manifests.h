// StoredManifests: the manifests that are stored beside a backup, so that the bucket is enough to
// rebuild the cluster.
//
// They hold no Secrets and no state, except the names of deleted accounts. Fields that may hold a
// literal credential are left out, and an annotation of the object names them.
//
// Thread: any.
#pragma once

#include <string>

#include "operator/api/backup_kinds.h"
#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::backup {

struct StoredManifests {
  std::string list;          // a Kubernetes List as JSON, short enough for an environment variable
  std::size_t left_out = 0;  // objects that did not fit
};

// The cluster without an update that awaits approval or was rolled back.
api::EtcdCluster WithApprovedSpec(api::EtcdCluster cluster);

// The spec that is stored for the cluster. Here and below, `cluster` has the defaults of its fleet.
kube::Json StoredSpecOf(const api::EtcdCluster& cluster);

// `destination` names the stores that the manifests go to.
Result<StoredManifests> MakeStoredManifests(kube::Reader& cached, const api::EtcdCluster& cluster,
                                            const api::BackupSpec& destination);

}  // namespace quorate::op::controllers::backup
