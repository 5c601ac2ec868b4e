// FleetLayers: the defaults of a cluster's two EtcdFleets, of which the upper one wins.
//
// Thread: pure functions.
#pragma once

#include "operator/api/etcd_cluster.h"

namespace quorate::op::model {

struct FleetLayers {
  api::RawObject upper;
  api::RawObject lower;
};

// Merges them by the rules of ApplyFleetDefaults, as if `upper` were the cluster's spec.
api::RawObject MergeLayers(const FleetLayers& layers);

// Which layer each of the values in `taken` has come from.
FleetLayers SplitLayers(const api::RawObject& taken, const FleetLayers& layers);

}  // namespace quorate::op::model
