// PodFactsOf, VolumeFactsOf: turn single Kubernetes objects into the planner's types, without
// conclusions.
//
// Thread: pure functions.
#pragma once

#include <optional>
#include <string>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/observed.h"
#include "operator/kube/object.h"

namespace quorate::op::observe {

// All facts except the endpoint, and those about the pod's node.
plan::PodFacts PodFactsOf(const kube::Json& pod);
// The parts of its spec that a pod still shows.
plan::PodOrigin OriginOf(const kube::Json& pod);
// All facts except those that need more than the claim itself: node_gone, problem and can_grow.
plan::VolumeFacts VolumeFactsOf(const kube::Json& claim);

// Since when the node's kubelet has been silent; nullopt: it reports. A kubelet that reports "not
// ready" is not silent.
std::optional<plan::Time> NodeSilentSince(const kube::Json& node);

// Since when the node has been ready; nullopt if it is not.
std::optional<plan::Time> NodeReadySince(const kube::Json& node);

// Whether a container's state "terminated" says only that the runtime has lost the process, as it
// does after a reboot.
bool HasStoppedWithNode(const kube::Json& terminated);

// The reason of a kubelet that reports that it cannot run pods now; "": it can.
std::string NodeProblem(const kube::Json& node);

// Whether the Service belongs to this cluster and is as the spec wants it.
bool IsPeerServiceRight(const plan::Desired& desired, const kube::Json& service);
bool IsClientServiceRight(const plan::Desired& desired, const kube::Json& service);
// Whether the object has this cluster's identity.
bool IsOurs(const plan::Desired& desired, const kube::Json& object);

}  // namespace quorate::op::observe
