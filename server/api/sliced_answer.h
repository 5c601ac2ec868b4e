// AnswerInSlices: runs a Range or a read-only Txn in the read queue, and answers its call.
//
// A large response leaves in parts, and is written only as fast as its client reads. If the member
// stops after the first part, the rest is still written and sent if there is memory for it: gRPC
// clients report a message that breaks off as Internal, and do not try another member.
//
// Ownership: see BudgetedRead.
// Thread: the raft+apply loop.
#pragma once

#include <memory>

#include "server/api/context.h"
#include "server/apply/reads.h"
#include "server/apply/response_task.h"
#include "server/auth/caller.h"
#include "server/rpc/call.h"

namespace quorate::server::api {

// The call fails if what `caller` may read changes before the first byte leaves.
void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ResponseTask> task, auth::Caller caller,
                    bool single_key);
void AnswerInSlices(const State& state, std::shared_ptr<rpc::UnaryCall> call,
                    std::unique_ptr<apply::ReadTxnTask> task, auth::Caller caller);

}  // namespace quorate::server::api
