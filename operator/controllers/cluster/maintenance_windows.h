// FindWindow: whether a maintenance window of a cluster is open, and when the next one opens.
//
// A window that cannot be understood never opens; the others count all the same.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/observed.h"

namespace quorate::io {
class Disk;
}  // namespace quorate::io

namespace quorate::op::controllers::cluster {

// `zones` is the disk with /usr/share/zoneinfo; nullptr: only UTC is known.
plan::WindowFacts FindWindow(const api::EtcdCluster& cluster, io::Disk* zones, api::Time now);

}  // namespace quorate::op::controllers::cluster
