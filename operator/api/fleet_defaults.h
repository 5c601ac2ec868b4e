// Complete: an EtcdCluster with the defaults of its EtcdFleet.
//
// A value that the user wrote wins, even if it is the CRD's default (written_fields.h). The fleet's
// value counts for a field that has the CRD's default and is not known to be written. Maps such as
// labels are merged, and spec.pod.spec as Kubernetes would.
// The version is different, because every cluster names one: the fleet's is the lowest that the
// cluster runs.
//
// Nothing of this is ever written into a spec.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <vector>

#include "api/etcd_cluster.h"
#include "api/fleet_kinds.h"
#include "api/validate.h"
#include "base/result.h"

namespace quorate::api {

// Whether the cluster, which is in the same namespace, has all labels of the selector.
bool Selects(const ClusterSelector& selector, const EtcdCluster& cluster);

struct CompletedCluster {
  EtcdCluster cluster;
  RawObject defaults;   // what of its spec comes from the fleet
  std::string problem;  // sentence: what it cannot take; "": nothing
};

// Errors: kInvalidArgument, if the defaults are no part of a cluster's spec.
Result<CompletedCluster> Complete(const EtcdCluster& cluster, const RawObject& defaults);

// What a cluster keeps of `defaults` when their fleet is deleted: all but a reclaim policy Delete.
RawObject DefaultsOfDeletedFleet(const RawObject& defaults);

// What is wrong with spec.defaults: fields that do not exist, wrong values, and fields that each
// cluster has to set itself.
std::vector<Violation> Validate(const EtcdFleet& fleet);

}  // namespace quorate::api
