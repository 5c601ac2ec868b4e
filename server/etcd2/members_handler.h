// MembersHandler: the members as etcd 2 lists them, for old scripts and for etcdctl of those days.
//
//   GET /v2/members          {"members":[{"id":"8e9e05c52164694d","name":"a",
//                              "peerURLs":["http://a:2380"],"clientURLs":["http://a:2379"]}]}
//   GET /v2/members/leader   the one that leads
//
// Changes of the members are refused: they need the v3 API. A member answers from what it has
// itself, without a quorum.
//
// Source: etcd 3.4 etcdserver/api/v2http/client.go (paths, bodies).
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::etcd2 {

void RegisterMembersHandler(rpc::Router& pages, const api::Context& context);

}  // namespace quorate::server::etcd2
