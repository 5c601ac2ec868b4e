// FindMissingPermissions: which of its optional permissions the operator lacks.
//
// Users who keep their own RBAC rules may upgrade without those of later features, and an
// installation into one namespace cannot list Nodes.
//
// Thread: any.
// Source: Kubernetes' reference of SelfSubjectAccessReview, authorization.k8s.io/v1.
#pragma once

#include <string>
#include <vector>

#include "operator/kube/client.h"

namespace quorate::op::app {

// Returns phrases such as "get serviceaccounts, to keep their pull Secrets". An empty `ns` means
// all namespaces. The list ends at the first review that fails.
std::vector<std::string> FindMissingPermissions(kube::Client& client, const std::string& ns);

}  // namespace quorate::op::app
