// AnnotateCluster: changes the annotations of an EtcdCluster.
//
// Thread: any.
#pragma once

#include "operator/kube/client.h"
#include "operator/model/history.h"

namespace quorate::op::act {

// Returns the changed object. Errors: a conflict if the cluster has changed since it was read.
inline Result<kube::Json> AnnotateCluster(kube::Client& live, const api::EtcdCluster& cluster,
                                          const model::AnnotationChanges& changes) {
  kube::Json patch = {{"metadata", {{"resourceVersion", cluster.meta.resource_version}}}};
  for (const auto& [key, value] : changes) {
    patch["metadata"]["annotations"][key] = value ? kube::Json(*value) : kube::Json();
  }
  return live.Patch(kube::resources::kEtcdClusters,
                    {cluster.meta.namespace_name, cluster.meta.name}, kube::PatchType::kMerge,
                    patch, {});
}

}  // namespace quorate::op::act
