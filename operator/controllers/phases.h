// Phases: how far a cluster or a restore has come, for controllers that wait for one.
//
// Thread: pure.
#pragma once

#include "api/etcd_cluster.h"
#include "api/restore_kinds.h"

namespace quorate::controllers {

// Whether clients can reach the most recently formed cluster: its first member's pod has been
// re-created without the bootstrap flags.
bool Serves(const api::EtcdCluster& cluster);

// Whether the EtcdRestore has completed or failed.
bool IsOver(const api::EtcdRestore& restore);

}  // namespace quorate::controllers
