// DiscoveryService: this cluster as the place where the members of new clusters find each other,
// for their flag --discovery (--quorate-discovery-service).
//
//   curl http://10.0.0.1:2379/new?size=3     http://10.0.0.1:2379/v2/keys/discovery/TOKEN
//   quorate-server --name=a --discovery=http://10.0.0.1:2379/v2/keys/discovery/TOKEN ...
//
// It is the part of etcd 2's keys that such members use (etcd2/key_path.h), and no more: other
// keys, deletions and times to live are refused. The entries are ordinary keys of this cluster,
// written and read through its KV service, so they are replicated, and its users and limits hold
// for them. Entries stay until somebody deletes them, as in etcd.
//
// Source: etcd 3.4 etcdserver/api/v2http and v2discovery; github.com/etcd-io/discoveryserver
//   handlers/new.go (behaviour).
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::etcd2 {

void RegisterDiscoveryService(rpc::Router& pages, const api::Context& context);

}  // namespace quorate::server::etcd2
