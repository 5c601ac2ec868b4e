// ClusterWorld: how the controller reads a cluster and acts on it.
//
// observe/ and act/ stand behind this one interface, so that a test can replace both.
//
// Thread: several workers, never two for one cluster.
#pragma once

#include "foundation/base/result.h"
#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/cluster/plan/step.h"
#include "operator/kube/reader.h"

namespace quorate::op::controllers::cluster {

class ClusterWorld {
 public:
  virtual ~ClusterWorld() = default;

  // Reads Kubernetes objects from `reader` (caches, or the API server before a step). The members
  // themselves are always asked.
  virtual Result<plan::Observed> Observe(const plan::Desired& desired, kube::Reader& reader) = 0;
  virtual Status Act(const plan::Desired& desired, const plan::Observed& observed,
                     const plan::Step& step) = 0;
};

}  // namespace quorate::op::controllers::cluster
