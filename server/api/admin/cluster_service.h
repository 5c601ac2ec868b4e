// ClusterService: etcdserverpb.Cluster, by which clients see and change the membership.
//
// A change is checked here against the strict rules (--strict-reconfig-check) and then goes through
// the log; every member checks it again when applying it. Only the leader knows whether a learner
// has caught up, so the other members forward a promotion to the leader.
#pragma once

#include <functional>
#include <string>

#include "server/api/context.h"
#include "server/membership/member.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterCluster(rpc::Router& router, const Context& context);

// The leader's side of POST /members/promote/<id>: the member list as JSON, or an error, where
// kNotFound becomes HTTP 404 and kFailedPrecondition 412. `done` is called on the raft+apply loop.
void AnswerPeerPromote(const Context& context, MemberId member,
                       std::function<void(Result<std::string>)> done);

// GET /members on the peer port: the member list as JSON. The list includes every change that was
// committed before the request, if a leader is known and the read is confirmed soon enough;
// otherwise the answer is the list as this member knows it. `done` is called on the raft+apply
// loop.
void AnswerPeerMembers(const Context& context, std::function<void(std::string)> done);

}  // namespace quorate::server::api
