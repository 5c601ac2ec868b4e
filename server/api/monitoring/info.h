// Info: the HTTP pages on which a member describes itself: /version and /quorate/status.
//
// /quorate/status is one JSON object with everything that an operator needs to know about a member.
// The member answers it without a quorum, and on the metrics listener too.
// docs/reference/status-endpoint.md lists its fields.
#pragma once

#include <string>

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterInfo(rpc::Router& router, const Context& context);

// {"etcdserver":"3.6.14","etcdcluster":"3.6.0","storage":"3.6.0","quorate":"0.2.0"}
// server: the etcd release to name.
std::string VersionJson(const membership::Cluster& cluster, const membership::Version& server);

extern const char* const kQuorateVersion;

}  // namespace quorate::server::api
