// LoginRefusalOf: whether an error means that the operator cannot log in to a member.
//
// Without TLS, the operator logs in with root's password. The data decides which password that is,
// so it changes with `etcdctl user passwd`, a restore or an undo.
//
// Thread: pure.
#pragma once

#include <optional>

#include "foundation/base/result.h"
#include "operator/api/etcd_cluster.h"
#include "operator/cluster/plan/login_facts.h"

namespace quorate::op::observe {

// `error` is a member's response to the operator's status request.
std::optional<plan::LoginRefusal> LoginRefusalOf(const api::EtcdCluster& cluster,
                                                 const Error& error);

// For an operator that has no credentials which the members accept.
plan::LoginRefusal RefusedCredentials(const api::EtcdCluster& cluster);

}  // namespace quorate::op::observe
