// ReadCluster: an EtcdCluster as the operator acts on it, with the defaults of its EtcdFleets.
//
// Every controller reads a cluster's spec through this function, so that members, backups and users
// see the same spec. What is written back to Kubernetes comes from the object itself.
//
// A cluster keeps its current defaults if their fleet is deleted or cannot be read, because an
// accidental deletion must not restart a hundred clusters. It loses those of a local fleet when it
// is no longer selected.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/observed.h"
#include "operator/controllers/fleet_directory.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers {

struct FleetCluster {
  api::EtcdCluster cluster;
  plan::FleetFacts fleet;
};

// Pure. Errors: kInvalidArgument, if fields of the object or of the defaults have wrong types.
Result<FleetCluster> InheritFromFleets(api::EtcdCluster cluster, const FleetMembership& membership);

// The cluster as its backups, archive and tasks see it. Until it has its turn, it keeps the spec
// that its members serve with, or a bad default would stop the backups of the whole fleet.
api::EtcdCluster WithoutHeldUpdate(FleetCluster read);

// These read the fleets from `cached`.
Result<FleetCluster> ReadClusterOfFleet(kube::Reader& cached, api::EtcdCluster cluster);
Result<api::EtcdCluster> ReadCluster(kube::Reader& cached, const kube::Json& object);

}  // namespace quorate::op::controllers
