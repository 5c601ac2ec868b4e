// KvRequests: carries out committed requests that change keys, and compactions.
//
// Thread: the raft+apply loop.
#pragma once

#include "apply/answer.h"
#include "apply/request.h"
#include "apply/response_budget.h"
#include "apply/state.h"
#include "base/result.h"
#include "proto/rpc.pb.h"

namespace quorate::apply {

Result<Reply> Put(const PutView& request, State& state);
Result<Reply> DeleteRange(const etcdserverpb::DeleteRangeRequest& request, State& state,
                          ResponseBudget budget);
Result<Reply> Txn(const etcdserverpb::TxnRequest& request, State& state, ResponseBudget budget);
Result<Reply> Compact(const etcdserverpb::CompactionRequest& request, State& state);

}  // namespace quorate::apply
