// KvRequests: applies committed requests that change keys, and compactions.
//
// Thread: the raft+apply loop.
#pragma once

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/request.h"
#include "server/apply/response_budget.h"
#include "server/apply/state.h"

namespace quorate::server::apply {

Result<Reply> Put(const PutView& request, State& state);
Result<Reply> DeleteRange(const etcdserverpb::DeleteRangeRequest& request, State& state,
                          ResponseBudget budget);
Result<Reply> Txn(const etcdserverpb::TxnRequest& request, State& state, ResponseBudget budget);
Result<Reply> Compact(const etcdserverpb::CompactionRequest& request, State& state);

}  // namespace quorate::server::apply
