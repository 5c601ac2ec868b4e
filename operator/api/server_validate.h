// CheckServer, CheckServerChange: which versions spec.server may have, and what it can change to.
//
// Quorate's server counts its own versions, and joins etcd 3.5 to 3.7. It speaks as etcd 3.6, so
// only that one and 3.7 can join its members (etcd server/etcdserver/cluster_util.go,
// isCompatibleWithVers). While a member still runs etcd 3.5, the way back to 3.5 is open too,
// because the cluster's version stays with the oldest member.
//
// Thread: pure functions.
#pragma once

#include "operator/api/check.h"

namespace quorate::op::api {

void CheckServer(Check& check, const ClusterSpec& spec);
// REQUIRES: the cluster is formed.
void CheckServerChange(Check& check, const EtcdCluster& before, const EtcdCluster& after);

}  // namespace quorate::op::api
