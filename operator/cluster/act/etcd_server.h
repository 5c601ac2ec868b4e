// RunEtcd: makes a pod that runs etcd itself out of that of a Quorate member.
//
// Both take the same flags, so etcd gets those of the member, with the names that its release has
// for them. What a Quorate member refuses by itself, etcd does not know: to begin anew after its
// data is lost, or to join another cluster. So the member's own command, as the init container
// `guard`, checks that first (quorate-server --quorate-guard-etcd), and etcd does not start until
// it may. Its exit codes count as those of the member.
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

// REQUIRES: pod_spec is complete except for what its spec adds; desired.spec().server is kEtcd.
void RunEtcd(const plan::Desired& desired, const plan::CreatePod& step, kube::Json& pod_spec);

// The same flags for etcd of this version. Public for its test.
std::vector<std::string> EtcdArguments(const std::vector<std::string>& arguments,
                                       std::string_view version);

}  // namespace quorate::op::act
