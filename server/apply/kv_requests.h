// KvRequests: applies committed requests that change keys, and compactions.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/request.h"
#include "server/apply/state.h"
#include "server/apply/txn_path.h"

namespace quorate::server::apply {

Result<Reply> Put(const PutView& request, State& state);
// response_bytes_max: see txn.h.
Result<Reply> DeleteRange(const etcdserverpb::DeleteRangeRequest& request, State& state,
                          std::size_t response_bytes_max);
Result<Reply> Txn(TxnPath& path, State& state, std::size_t response_bytes_max);
Result<Reply> Compact(const etcdserverpb::CompactionRequest& request, State& state);

}  // namespace quorate::server::apply
