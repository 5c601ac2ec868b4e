// MayRunMembers, AcceptsMemberPods: tell which nodes of Kubernetes could run members of a cluster,
// and which of them take new pods now.
//
// A drain and the taints that Kubernetes itself sets while a node is unwell pass. So they keep a
// node from taking pods now, but it still counts among those that could run members.
//
// Thread: pure.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"

namespace quorate::op::observe {

// Whether the node is cordoned, is being deleted, or has the taint with which Karpenter or Cluster
// Autoscaler announce that they drain it.
bool IsCordoned(const kube::Json& node);

// Whether the node has the labels of scheduling.nodeSelector, and scheduling.tolerations cover its
// taints.
bool MayRunMembers(const api::SchedulingSpec& scheduling, const kube::Json& node);
// Whether the node also is ready, not cordoned, and without such a taint.
bool AcceptsMemberPods(const api::SchedulingSpec& scheduling, const kube::Json& node);

}  // namespace quorate::op::observe
