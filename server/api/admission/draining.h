// Draining: which calls a member turns away while it cannot serve (fitness::Verdict::refuses).
//
// Only etcd's Go client and Quorate's own are turned away, and only with an error after which they
// retry by themselves. A retry reaches another member if the client has one. Otherwise it comes
// back, slowed down by rpc::Server::SetShedding. The Go client's retries are limited, so its call
// is refused only if they last as long as the call could wait. All other calls wait, as on etcd.
//
// A unary call that has begun is never ended. Neither is a watch that etcd would keep: its client
// resumes at its last event, and this member cannot know whether the others have compacted that.
//
// The member still answers what it can: serializable reads, health, status, snapshots, diagnosis,
// and lease renewals while it can forward them.
//
// Thread: the loop of the call, unless stated otherwise.
// Source: etcd client/v3/{retry,retry_interceptor,watch,lease}.go (behaviour).
#pragma once

#include <optional>

#include "server/api/admission/gate.h"
#include "server/fitness/verdict.h"

namespace quorate::server::api {

// Returns true if it has ended the call.
bool TurnAway(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served);

// Whether the client repeats a read that has timed out, on another member if it has one. Any
// thread.
bool RetriesReads(const rpc::Call& call);

// Returns the error after which the client reopens its stream, if it should. This is asked for a
// keep-alive stream that has a renewal to make, and for a watch that must end anyway because it
// requires a leader. Any thread.
std::optional<Error> ReasonToMove(const fitness::Verdict& verdict, const rpc::Stream& stream);

}  // namespace quorate::server::api
