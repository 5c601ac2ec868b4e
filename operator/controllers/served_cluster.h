// FindServedCluster: finds the cluster for which an object works.
//
// Thread: any.
#pragma once

#include <optional>

#include "operator/api/etcd_cluster.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers {

// Follows the object's cluster label, its spec.clusterRef, or its owner. An EtcdBackupStore works
// for a cluster that uses it, or else for the first one of its namespace. The cluster has its
// fleet's defaults. One that cannot be parsed counts as absent.
Result<std::optional<api::EtcdCluster>> FindServedCluster(kube::Reader& cached,
                                                          const kube::Json& object);

}  // namespace quorate::op::controllers
