// ApplyRequest: checks a committed request and dispatches it to its handler.
//
// Every request passes through here once on every member. Any rejection must therefore depend only
// on the log, so that all members decide the same way.
//
// Thread: the raft+apply loop.
#pragma once

#include <optional>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/raft_internal.pb.h"
#include "server/apply/answer.h"
#include "server/apply/request.h"
#include "server/apply/state.h"
#include "server/apply/txn_path.h"

namespace quorate::server::apply {

// Request: the request of a committed entry, decoded. The views point into the entry.
struct Request {
  RequestHeader header;
  RequestField field = RequestField::kNone;
  LogIndex index;
  bool awaited = false;  // a client waits at this member; otherwise the reply may be incomplete
  // Puts and transactions are the most frequent requests, so they are read without the large
  // InternalRaftRequest. Only the other requests have `message`.
  PutView put;
  std::optional<etcdserverpb::TxnRequest> txn;
  std::optional<etcdserverpb::InternalRaftRequest> message;
  TxnPath* path = nullptr;  // of a transaction, if its compares have been evaluated in advance
};

// Sets the request's header in any case. Errors: this version cannot read the request.
Status Decode(std::string_view entry, Request* request);

// Whether the alarms and the caller's permissions allow the request. ApplyRequest checks this
// first.
Status CheckAllowed(const Request& request, const State& state);

// After an error nothing has changed, unless state.fatal is set, or the error comes from this
// member's quota.
Result<Reply> ApplyRequest(const Request& request, State& state);

}  // namespace quorate::server::apply
