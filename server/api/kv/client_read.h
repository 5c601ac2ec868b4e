// ReadForClient: Context::Read for a client's range or read-only transaction.
//
// A client with few retries, such as jetcd, outlasts a fault only if each attempt waits as long as
// in etcd. There, a read waits for the running ReadIndex round to time out, and then for its own.
// Once it has its index, it waits for the apply as long as its client does. The node's wait is one
// request timeout, so the read is repeated; that is also when a cancelled one is dropped.
//
// A client that is known to try another member gets the first timeout.
//
// Thread: as Context::Read.
#pragma once

#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/api/admission/draining.h"
#include "server/api/context.h"

namespace quorate::server::api {

// `done` must keep the call alive. `rounds` is how many may go unanswered before the read fails.
template <typename Done>
void ReadForClient(const Context& context, const rpc::Call& call, node::Consistency consistency,
                   Done done, int rounds = 2) {
  context.Read(consistency, [&context, &call, consistency, done = std::move(done), rounds](
                                Status status, const State* state) mutable {
    if (!status.ok() && !call.cancelled() && !RetriesReads(call)) {
      if (status.error().message == errors::kTimedOutWaitingForApply)
        return ReadForClient(context, call, consistency, std::move(done), rounds);
      if (status.error().message == errors::kTimedOut && rounds > 1)
        return ReadForClient(context, call, consistency, std::move(done), rounds - 1);
    }
    done(std::move(status), state);
  });
}

}  // namespace quorate::server::api
