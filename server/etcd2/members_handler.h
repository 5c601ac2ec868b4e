// MembersHandler: the member list of the v2 API, for old scripts and old versions of etcdctl.
//
//   GET /v2/members          {"members":[{"id":"8e9e05c52164694d","name":"a",
//                              "peerURLs":["http://a:2380"],"clientURLs":["http://a:2379"]}]}
//   GET /v2/members/leader   the leader
//
// Membership changes are rejected, because they need the v3 API. A member responds from its local
// state, without a quorum.
//
// Source: etcd 3.4 etcdserver/api/v2http/client.go (paths, bodies).
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::etcd2 {

void RegisterMembersHandler(rpc::Router& pages, const api::Context& context);

}  // namespace quorate::server::etcd2
