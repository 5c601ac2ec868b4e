// FindWindow: whether a maintenance window of a cluster is open, and when the next one opens.
//
// An invalid window never opens; the other windows still apply.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::op::controllers::cluster {

plan::WindowFacts FindWindow(const api::EtcdCluster& cluster, api::Time now);

}  // namespace quorate::op::controllers::cluster
