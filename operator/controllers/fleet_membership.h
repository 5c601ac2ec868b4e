// ReadCluster: an EtcdCluster as the operator acts on it, with the defaults of its EtcdFleet.
//
// Every controller reads the spec of a cluster with this function, so that its members, backups and
// users agree. What is written back to Kubernetes comes from the object itself.
//
// A cluster keeps its present defaults if its fleet is deleted, or cannot be read: a name deleted
// by mistake must not restart a hundred clusters. It gives them up when its labels leave the fleet.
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

// The one of these fleets, all of the cluster's namespace, that it belongs to; nullptr: none.
const api::EtcdFleet* FleetOf(const std::vector<api::EtcdFleet>& fleets,
                              const api::EtcdCluster& cluster);

}  // namespace quorate::op::controllers
