// DryRunNextPod: asks whether Kubernetes would accept a member's next pod, while the present one
// still runs.
//
// The next pod is sent as a dry run under its real name. The API server validates it and runs all
// admission plugins (defaults, quotas, Pod Security, webhooks) before it checks whether the name is
// free. So the answer "already exists" means that everything else is accepted. A quota still counts
// the present pod; DryRunNextPod subtracts what that pod uses before it believes the quota's
// refusal.
//
// Errors: the API server's refusal, with its text; never kNotFound.
// Source: k8s.io/apiserver, registry/generic/registry/store.go (create);
// admission/plugin/resourcequota (checkRequest and its text).
#pragma once

#include <string>

#include "operator/cluster/act/context.h"
#include "operator/cluster/plan/step.h"

namespace quorate::op::act {

Status DryRunNextPod(const Context& context, const plan::CreatePod& successor,
                     const std::string& present_uid);

// Whether `refusal` is only that of a quota which has room once the `present` pod is gone: "pods
// "a" is forbidden: exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3". False for
// every other text. Public for its test.
bool FitsInQuotaWithout(const kube::Json& present, const std::string& refusal);

}  // namespace quorate::op::act
