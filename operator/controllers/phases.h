// Phases: how far a cluster or a restore has come, for controllers that wait for one.
//
// Thread: pure.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_restore.h"

namespace quorate::op::controllers {

// Whether clients can reach the most recently formed cluster: its first member's pod has been
// re-created without the bootstrap flags.
bool IsServing(const api::EtcdCluster& cluster);

// Whether the EtcdRestore has completed or failed.
bool IsFinished(const api::EtcdRestore& restore);

}  // namespace quorate::op::controllers
