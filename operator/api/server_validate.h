// CheckServer, CheckServerChange: the valid versions for each spec.server, and the valid changes.
//
// Quorate's server has its own version numbers, and can join etcd 3.5 to 3.7. It presents itself as
// etcd 3.6, so only etcd 3.6 and 3.7 can join its members (etcd server/etcdserver/cluster_util.go,
// isCompatibleWithVers). While a member still runs etcd 3.5, going back to 3.5 is allowed too,
// because the cluster version is that of the oldest member.
//
// Thread: pure functions.
#pragma once

#include "operator/api/check.h"

namespace quorate::op::api {

void CheckServer(Check& check, const ClusterSpec& spec);
// REQUIRES: the cluster is formed.
void CheckServerChange(Check& check, const EtcdCluster& before, const EtcdCluster& after);

}  // namespace quorate::op::api
