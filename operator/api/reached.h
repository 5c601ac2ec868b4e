// KeepReachedVersion, StorageSizeOf: what applies when a spec goes back behind status.reached.
//
// Helm reverts all objects of a release together, and a refusal of one leaves the release half
// reverted. So a spec that was once accepted stays acceptable, and the cluster keeps what cannot be
// undone.
//
// Thread: pure functions.
#pragma once

#include <string>

#include "operator/api/etcd_cluster.h"

namespace quorate::op::api {

// Whether `version` is an earlier minor version than the one that the members have run.
bool IsBehind(const std::string& version, const ReachedStatus& reached);

// Replaces such a version in the spec, together with its image.
void KeepReachedVersion(EtcdCluster& cluster);

// spec.storage.size, or the size to which an earlier spec or autoGrow has expanded the volumes.
Quantity StorageSizeOf(const EtcdCluster& cluster);

// The value of status.reached.restoreSource for this source.
std::string SourceNameOf(const RestoreSpec& source);

}  // namespace quorate::op::api
