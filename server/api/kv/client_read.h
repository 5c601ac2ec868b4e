// ReadForClient: Context::Read for a client's range or read-only transaction.
//
// A read that has its read index waits for this member to apply it for as long as its client does,
// as in etcd. Only a client that then tries another member gets a timeout. The node's wait is
// limited, so the read is repeated; that is also when a cancelled one is dropped.
//
// Thread: as Context::Read.
#pragma once

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/api/admission/draining.h"
#include "server/api/context.h"

namespace quorate::server::api {

// `done` must keep the call alive.
template <typename Done>
void ReadForClient(const Context& context, const rpc::Call& call, node::Consistency consistency,
                   Done done) {
  context.Read(consistency, [&context, &call, consistency, done = std::move(done)](
                                Status status, const State* state) mutable {
    const bool lags = !status.ok() && status.error().message == errors::kTimedOutWaitingForApply;
    if (lags && !call.cancelled() && !RetriesReads(call))
      return ReadForClient(context, call, consistency, std::move(done));
    done(std::move(status), state);
  });
}

}  // namespace quorate::server::api
