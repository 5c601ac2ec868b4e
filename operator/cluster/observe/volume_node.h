// IsNodeLocal, MayBeUsedOn: tell whether the node that holds a volume's data still exists.
//
// The node affinity of a volume says where it can be used. A node is recognised by all of its
// labels, because the value of kubernetes.io/hostname need not be the node's name, and a volume may
// name its node by any label. A volume that belongs to a zone or region stays when the nodes there
// are gone; only a volume on a node itself is lost with that node.
//
// Thread: pure functions.
// Source: Kubernetes' reference of well-known labels; PersistentVolumeSpec.nodeAffinity.
#pragma once

#include "operator/kube/object.h"

namespace quorate::op::observe {

// Whether the data is on a single node: a local or hostPath volume, or one whose affinity names a
// node.
bool IsNodeLocal(const kube::Json& volume);

// Whether the volume's required node affinity allows this node; true if the volume has none.
bool MayBeUsedOn(const kube::Json& volume, const kube::Json& node);

}  // namespace quorate::op::observe
