// Space: whether a write fits the database, and the proposals that deal with a full one.
//
// Thread: any.
#pragma once

#include <cstdint>

#include "server/api/context.h"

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

}  // namespace quorate::server::api
