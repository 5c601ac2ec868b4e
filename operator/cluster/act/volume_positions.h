// VolumePositions: keeps the cluster's position on the PVCs of its members
// (operator/model/position.h).
//
// Thread: one thread for each cluster.
#pragma once

#include <string>

#include "operator/kube/client.h"
#include "operator/model/history.h"

namespace quorate::op::act {

model::VolumePosition CurrentPosition(const model::History& history);

// Whether the PVC with this UID and cluster ID is on the cluster's timeline, unless it is retained.
bool FollowsCluster(const api::EtcdCluster& cluster, const model::History& history,
                    const std::string& uid, const std::string& cluster_id);

// Writes the position in `history` to each such PVC.
Status WriteVolumePositions(kube::Client& live, const api::EtcdCluster& cluster,
                            const model::History& history);

// The same for the PVCs of earlier releases, and after a fork. It costs no request while nothing is
// to do, and never removes a handover.
Status RepairVolumePositions(kube::Client& live, kube::Reader& cached,
                             const api::EtcdCluster& cluster);

}  // namespace quorate::op::act
