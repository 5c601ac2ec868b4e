// MaintenanceService: etcdserverpb.Maintenance: alarms, status, hashes, snapshots, leader transfer.
//
// Defragment does not block other requests; the answer comes when the disk space of compacted
// revisions is free.
#pragma once

#include <functional>
#include <optional>

#include "server/api/context.h"
#include "server/membership/version.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

void RegisterMaintenance(rpc::Router& router, const Context& context);

// Asks the cluster to begin a downgrade to this version; nullopt: to end the one that is under way.
void ProposeDowngrade(const Context& context, std::optional<membership::Version> target,
                      node::Node::Answer done);

// The result of GET /members/hashkv on the peer port; `done` is called on the raft+apply loop.
using HashKv = mvcc::HashTask::Hash;
void ComputeHashKv(const State& state, Revision at, std::function<void(Result<HashKv>)> done);

}  // namespace quorate::server::api
