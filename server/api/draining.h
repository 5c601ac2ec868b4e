// Draining: which calls a member turns away while it drains its clients.
//
// It still answers what needs no other member: serializable reads, health, status, snapshots and
// diagnosis. A member that is cut off cannot know whether the others have a quorum, and without one
// its data may be all that is left.
//
// Thread: the loop of the call.
#pragma once

#include <string_view>

#include "server/api/gate.h"
#include "server/fitness/verdict.h"

namespace quorate::server::api {

// Both return true if they have ended the call.
bool TurnAway(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served);
bool TurnAway(const fitness::Verdict& verdict, rpc::Stream& stream, Served served);

// Whether a running call of this method is ended when draining begins.
bool IsInterruptedByDraining(std::string_view path);

}  // namespace quorate::server::api
