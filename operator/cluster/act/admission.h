// DryRunNextPod: checks whether Kubernetes would admit a member's next pod, while the current one
// is still running.
//
// The next pod is sent as a dry run under its real name. The API server validates it and runs all
// admission plugins (defaults, quotas, Pod Security, webhooks) before it checks whether the name is
// free. So AlreadyExists means that everything else is accepted. A resource quota still counts the
// current pod, so its usage is subtracted before a quota error is accepted. That error names only
// the first quota that is exceeded, so the other ResourceQuotas are read.
//
// Errors: the API server's rejection, with its message; never kNotFound.
// Source: k8s.io/apiserver, registry/generic/registry/store.go (create);
// admission/plugin/resourcequota (checkRequest and its text).
#pragma once

#include <string>

#include "operator/cluster/act/context.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::act {

// The API server admits a memory limit such as "512m", with which no container can be created.
// Errors: kInvalidArgument, like a rejection by the API server.
Status CheckMemoryLimit(const kube::Json& pod);

Status DryRunNextPod(const Context& context, const plan::CreatePod& successor,
                     const std::string& present_uid);

// Whether `refusal` is only a quota error that goes away with the `present` pod: "pods "a" is
// forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3". False for any
// other message. Public for its test.
bool FitsInQuotaWithout(const kube::Json& present, const std::string& refusal);

}  // namespace quorate::op::act
