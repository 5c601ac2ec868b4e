// InheritMetadata: gives a cluster's objects the labels and annotations of spec.inheritedMetadata.
//
// The operator's client calls it for every object that it creates, so no builder can forget it, and
// no pod's revision depends on it. An annotation records what an object has inherited. Only those
// values are ever changed or removed.
//
// An annotation can make a tool copy a Secret to other namespaces. So the Secrets with the CA's
// key, the members' keys and the passwords inherit only those without which admission rejects them.
//
// Thread: any.
#pragma once

#include "operator/api/etcd_cluster.h"
#include "operator/kube/client.h"

namespace quorate::op::controllers {

// `plain` makes dry runs, and must not call this function itself.
Status InheritMetadata(kube::Client& plain, kube::Reader& cached, kube::Json& object);

// Brings a change of the field to the cluster's existing objects, except for backups and their
// pods. Makes no request while the cached objects are up to date.
Status UpdateInheritedMetadata(kube::Client& live, kube::Reader& cached,
                               const api::EtcdCluster& cluster);

}  // namespace quorate::op::controllers
