// RestrictedPod, RestrictedContainer: the settings that Kubernetes' restricted Pod Security
// Standard requires of our pods.
//
// Thread: pure functions.
#pragma once

#include "operator/api/enums.h"
#include "operator/kube/object.h"

namespace quorate::op::act {

// The securityContext of a pod: the image's user or the platform's choice, never root, and the
// runtime's seccomp profile.
kube::Json RestrictedPod(api::UserIds ids = api::UserIds::kFixed);

// The securityContext of a container: no privilege escalation, and a read-only root file system.
kube::Json RestrictedContainer();

}  // namespace quorate::op::act
