// DiscoveryService: lets this cluster act as the v2 discovery service for the --discovery flag of
// new clusters (--quorate-discovery-service).
//
//   curl http://10.0.0.1:2379/new?size=3     http://10.0.0.1:2379/v2/keys/discovery/TOKEN
//   quorate-server --name=a --discovery=http://10.0.0.1:2379/v2/keys/discovery/TOKEN ...
//
// It implements only the part of the v2 keys API that such members use (etcd2/key_path.h). Other
// keys, deletions and TTLs are rejected. The entries are ordinary keys of this cluster, accessed
// through its KV service, so they are replicated and subject to its permissions and limits. As in
// etcd, they stay until they are deleted.
//
// Source: etcd 3.4 etcdserver/api/v2http and v2discovery; github.com/etcd-io/discoveryserver
//   handlers/new.go (behaviour).
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::etcd2 {

void RegisterDiscoveryService(rpc::Router& pages, const api::Context& context);

}  // namespace quorate::server::etcd2
