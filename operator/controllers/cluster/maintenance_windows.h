// FindWindow: whether a maintenance window of a cluster is open, and when the next one opens.
//
// An invalid window never opens; the other windows still apply.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::io {
class Disk;
}  // namespace quorate::io

namespace quorate::op::controllers::cluster {

// `zones` is the disk with /usr/share/zoneinfo. With nullptr, only UTC is known.
plan::WindowFacts FindWindow(const api::EtcdCluster& cluster, io::Disk* zones, api::Time now);

}  // namespace quorate::op::controllers::cluster
