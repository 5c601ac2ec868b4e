// AddMemberCertificates, AddRootAccess: give a pod its credentials for a cluster.
//
// The certificates come from the Secret <cluster>-tls. Kubernetes propagates changes of the Secret
// to the running pod. etcdctl and quoratectl in the container find them in their environment.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>

#include "operator/api/etcd_cluster.h"
#include "operator/kube/object.h"

namespace quorate::op::act {

// Where the pod finds "ca.crt", "server.key" and the like.
std::string CertificateFile(std::string_view name);

// REQUIRES: the members accept TLS.
void AddMemberCertificates(const api::EtcdCluster& cluster, kube::Json& pod_spec,
                           kube::Json& container);

// The operator's certificate or, without TLS, root's password if the cluster needs it.
void AddRootAccess(const api::EtcdCluster& cluster, kube::Json& pod_spec, kube::Json& container);

}  // namespace quorate::op::act
