// RunEtcd: converts the pod of a Quorate member into one that runs etcd.
//
// Both servers take the same flags, so etcd gets the member's flags under the names that its
// release uses. Unlike Quorate's server, etcd does not refuse to bootstrap again after its data is
// lost, or to join another cluster. So the member's own command checks that first, in the init
// container `guard` (quorate-server --quorate-guard-etcd), and etcd starts only if the check
// passes. The guard's exit codes count as the member's.
//
// Thread: pure functions.
// Source: etcd server/etcdmain/config.go and server/features/etcd_features.go of 3.5 to 3.7.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "operator/cluster/plan/desired.h"
#include "operator/cluster/plan/step.h"
#include "operator/kube/object.h"

namespace quorate::op::act {

inline constexpr const char* kGuardContainer = "guard";

// REQUIRES: pod_spec is complete except for spec.pod.spec; desired.spec().server is kEtcd.
void RunEtcd(const plan::Desired& desired, const plan::CreatePod& step, kube::Json& pod_spec);

// Translates the flags for this version of etcd. Public for its test.
std::vector<std::string> EtcdArguments(const std::vector<std::string>& arguments,
                                       std::string_view version);

}  // namespace quorate::op::act
