// AddCertificates: gives a pod the cluster's CA, and certificates for its own use.
//
// The files come from the Secret <cluster>-tls. Kubernetes propagates changes of the Secret to the
// running pod.
//
// Thread: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "operator/kube/object.h"

namespace quorate::op::act {

// Where the pod finds "ca.crt", "server.key" and the like.
std::string CertificateFile(std::string_view name);

// `pairs`: "server", "peer" or "operator". etcdctl and quoratectl in this container use the first.
void AddCertificates(const std::string& cluster, const std::vector<std::string>& pairs,
                     kube::Json& pod_spec, kube::Json& container);

}  // namespace quorate::op::act
