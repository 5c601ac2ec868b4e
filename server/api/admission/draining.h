// Draining: which calls a member turns away while it cannot serve (fitness::Verdict::refuses).
//
// Only etcd's Go client and Quorate's own are turned away, and only with an error after which they
// retry by themselves. A retry reaches another member if the client has one. Otherwise it comes
// back, slowed down by rpc::Server::SetShedding, until it is served. All other calls wait, as on
// etcd. Requiring a leader is no evidence that a client retries: any client can send that metadata.
//
// The member still answers what it can: serializable reads, health, status, snapshots, diagnosis,
// and lease renewals while it can forward them.
//
// Thread: the loop of the call.
// Source: etcd client/v3/{retry,retry_interceptor,watch,lease}.go (behaviour).
#pragma once

#include "server/api/admission/gate.h"
#include "server/fitness/verdict.h"
#include "server/rpc/request_headers.h"

namespace quorate::server::api {

// Both return true if they have ended the call.
bool TurnAway(const fitness::Verdict& verdict, rpc::UnaryCall& call, Served served);
bool TurnAway(const fitness::Verdict& verdict, rpc::Stream& stream);

// Whether a running call is ended when the verdict changes. A write never is: it may still be
// applied, so its client could not retry it.
bool IsInterrupted(const fitness::Verdict& before, const fitness::Verdict& verdict,
                   const rpc::RequestHeaders& call);

}  // namespace quorate::server::api
