// ReadCluster: an EtcdCluster as the operator acts on it, with the defaults of its EtcdFleet.
//
// Every controller reads a cluster's spec through this function, so that members, backups and users
// see the same spec. What is written back to Kubernetes comes from the object itself.
//
// A cluster keeps its current defaults if its fleet is deleted or cannot be read, because an
// accidental deletion must not restart a hundred clusters. It loses them when its labels stop
// matching the fleet.
//
// Thread: any.
#pragma once

#include <string>

#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_fleet.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers {

struct FleetCluster {
  api::EtcdCluster cluster;
  plan::FleetFacts fleet;
};

// Reads the fleets from `cached`.
// Errors: kInvalidArgument, if fields of the object or of the fleet's defaults have wrong types.
Result<FleetCluster> ReadClusterOfFleet(kube::Reader& cached, api::EtcdCluster cluster);
Result<api::EtcdCluster> ReadCluster(kube::Reader& cached, const kube::Json& object);

// Returns the fleet that the cluster belongs to, or nullptr. All `fleets` are in its namespace.
const api::EtcdFleet* FleetOf(const std::vector<api::EtcdFleet>& fleets,
                              const api::EtcdCluster& cluster);

}  // namespace quorate::op::controllers
