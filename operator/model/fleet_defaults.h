// ApplyFleetDefaults: an EtcdCluster with the defaults of its EtcdFleet.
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

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/api/etcd_fleet.h"
#include "operator/api/validate.h"

namespace quorate::op::model {

// Whether the cluster, which is in the same namespace, has all labels of the selector.
bool Selects(const api::ClusterSelector& selector, const api::EtcdCluster& cluster);

struct DefaultedCluster {
  api::EtcdCluster cluster;
  api::RawObject defaults;  // what of its spec comes from the fleet
  std::string problem;      // sentence: what it cannot take; "": nothing
};

// Errors: kInvalidArgument, if the defaults are no part of a cluster's spec.
Result<DefaultedCluster> ApplyFleetDefaults(const api::EtcdCluster& cluster,
                                            const api::RawObject& defaults);

// What a cluster keeps of `defaults` when their fleet is deleted: all but a reclaim policy Delete.
api::RawObject DefaultsOfDeletedFleet(const api::RawObject& defaults);

// What is wrong with spec.defaults: fields that do not exist, wrong values, and fields that each
// cluster has to set itself.
std::vector<api::Violation> Validate(const api::EtcdFleet& fleet);

}  // namespace quorate::op::model
