// HoldBeginning: keeps a cluster from beginning with other data than its manifest means.
//
// Only a plan whose next step begins the cluster is looked at: the step that records the seed, or
// that joins a running etcd. Two things are found here, because a rule of the planner sees only the
// cluster itself:
//   - An older CustomResourceDefinition has dropped spec.bootstrap.migrateFrom, which it does not
//     know. An empty cluster would take the place of the data.
//   - spec.bootstrap.migrateFrom leads to another EtcdCluster. Its operator would remove the new
//     members, or count on the old ones.
//
// Thread: any.
#pragma once

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/cluster/plan/plan.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::cluster {

// Replaces the plan by one that waits for a person, if the cluster must not begin.
Status HoldBeginning(kube::Reader& reader, const plan::Desired& desired,
                     const plan::Observed& observed, api::Time now, plan::Plan& plan);

}  // namespace quorate::op::controllers::cluster
