// FindDataSourceFacts: reads Observed::data_source for the rule CheckDataSource.
//
// The controller reads these facts instead of the Observer, because the list of all EtcdClusters
// must always come from the cache: an operator that watches only some namespaces may not list them
// from the API server.
//
// Thread: any.
#pragma once

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::cluster {

// Reads nothing once the cluster has a slot.
// REQUIRES: the slots and the foreign members in `observed` are read.
Result<plan::DataSourceFacts> FindDataSourceFacts(kube::Reader& cached,
                                                  const plan::Desired& desired,
                                                  const plan::Observed& observed);

// Removes what foreign members have answered from `observed` if they belong to another EtcdCluster,
// so that no step can reach them. CheckDataSource alone would not do: a user can write the
// annotation with the cluster ID, and can change what an address leads to.
Status ForgetManagedSource(kube::Reader& cached, const plan::Desired& desired,
                           plan::Observed& observed);

}  // namespace quorate::op::controllers::cluster
