// ApplyFleetDefaults: an EtcdCluster with the defaults of its EtcdFleet.
//
// A value that the user wrote wins, even if it is the CRD's default (written_fields.h). The fleet's
// value applies to a field that has the CRD's default and is not known to be written. Maps such as
// labels are merged, and spec.pod.spec is merged as Kubernetes would. The version is special,
// because every cluster sets one: the fleet's version is the minimum that the cluster runs.
//
// The CRD's rules do not see the fleet, so they are applied here whenever the defaults of a formed
// cluster change. A version or a size that breaks one stays as it is. Any other violation is
// refused like a user's edit: the cluster keeps all its previous defaults (status.fleet).
//
// The result is never written back to a spec.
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

// Whether the cluster has all labels of the selector.
bool Selects(const api::ClusterSelector& selector, const api::EtcdCluster& cluster);
bool Selects(const api::NamespaceSelector& selector, const api::Labels& labels);

// Whether the field is a map, whose entries are merged. Any other field that the CRD's defaults
// lack is a single value: it comes entirely from the cluster or entirely from the fleet.
bool IsMergedByKey(const std::string& field);

struct DefaultedCluster {
  api::EtcdCluster cluster;
  api::RawObject defaults;  // the parts of its spec that come from the fleet
  std::string problem;      // which default could not be applied; empty if all were
  bool refused = false;     // the cluster keeps its previous defaults
};

// Errors: kInvalidArgument if the defaults are not a valid part of a cluster spec.
Result<DefaultedCluster> ApplyFleetDefaults(const api::EtcdCluster& cluster,
                                            const api::RawObject& defaults);

// What a cluster keeps of `defaults` when its fleet is deleted: all but a Delete reclaim policy.
api::RawObject DefaultsOfDeletedFleet(const api::RawObject& defaults);

// Validates spec.defaults: unknown fields, invalid values, and fields that each cluster must set
// itself.
std::vector<api::Violation> Validate(const api::EtcdFleet& fleet);

}  // namespace quorate::op::model
