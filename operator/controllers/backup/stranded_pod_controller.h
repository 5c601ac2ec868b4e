// StrandedPodController: removes the pods that run quoratectl from nodes that have failed.
//
// Kubernetes keeps such a pod until its kubelet confirms that it has stopped, which a dead node
// never does. Once the pod is gone, the controller that needs it creates it again on another node.
//
// The old pod may still be running. That is harmless for a bucket or a ReadWriteMany volume, where
// each backup has its own folder and archivers accept overlapping segments. A pod that writes keys
// to a cluster stays until its deadline, which its kubelet enforces without the API server. Pods
// with a member's volume are left to the planner.
//
// Ownership: borrows everything.
// Thread: several workers, never two for one pod.
#pragma once

#include <optional>
#include <string>

#include "operator/controllers/context.h"
#include "operator/runtime/controller.h"

namespace quorate::op::controllers::backup {

// Whether the pod is one of this controller's, and its node is not ready.
bool IsStrandedPod(kube::Reader& cached, const kube::Json& pod);

// "node NODE of pod POD has failed", and the remedy if the pod is known to be unable to move.
std::string DescribeStrandedPod(const Context& context, const kube::Json& pod);

// Whether the pod has been on a silent node, or should have terminated, for a minute.
bool IsStuckOnNode(kube::Reader& cached, const kube::Json& pod, api::Time now);

// What to do about a pod that should have terminated a minute ago; nullopt for any other pod. It is
// for an operator that does not see the node's failure.
std::optional<std::string> DescribeStuckPod(const kube::Json& pod, api::Time now);

// Why an archiver has stopped or may have, as far as its node is concerned; nullopt if nothing
// points to the node.
std::optional<std::string> BlameNodeOfArchiver(kube::Reader& cached, const kube::Json& pod,
                                               api::Time now);

class StrandedPodController : public runtime::Reconciler {
 public:
  explicit StrandedPodController(const Context& context) : context_(context) {}

  // `ref` names a pod.
  Result<runtime::Requeue> Reconcile(const kube::ObjectRef& ref) override;

 private:
  const Context context_;
};

}  // namespace quorate::op::controllers::backup
