// KvService: etcdserverpb.KV, the five calls that read and change keys.
//
// A put's bytes go from the client into the raft entry without being decoded into a message object,
// and a range is answered with bytes from the store. Long ranges are read in slices, so that a
// single reader cannot block the loop.
#pragma once

#include "server/api/context.h"
#include "server/rpc/router.h"

namespace quorate::server::api {

// Whether the quota and this member's disk have room for a write of this cost.
bool HasSpace(const Context& context, std::uint64_t cost);
// The error for a write that has none. Raises the alarm for the quota, but not for a full disk: the
// other members may have room (fitness/judge.h).
Error RefuseForSpace(const Context& context, std::uint64_t cost);
// Proposes the NOSPACE alarm for this member, unless such an alarm is raised already.
void RaiseNoSpace(const Context& context);
// Proposes a compaction as root.
void ProposeCompaction(const Context& context, Revision at, node::Node::Answer done);

void RegisterKv(rpc::Router& router, const Context& context);

}  // namespace quorate::server::api
