// WriteSize: refuses, before it is proposed, a small write that would read too much of the store.
//
// Two things make a write larger than its request: the ranges and prev_kv in its response, and the
// values that puts with ignore_value copy. Once the entry is in the log it cannot be refused,
// because members of etcd and of earlier releases would apply it. So the member that was asked
// estimates both from its key index, without reading the values.
//
// The store may change before the entry is applied, and ranges with revision filters are not
// estimated. ResponseBudget bounds the response in those cases.
//
// Errors: kResourceExhausted: the write is too large. Those of the store, for compares.
// Thread: MayBeTooLarge from any; CheckWriteSize on the raft+apply loop.
#pragma once

#include <cstddef>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

struct WriteLimits {
  std::size_t request_bytes_max = 0;   // --max-request-bytes, so also the largest value
  std::size_t response_bytes_max = 0;  // --quorate-max-write-response-bytes
};

// False if the write is within the limits whatever the store holds, as nearly all writes are.
bool MayBeTooLarge(const etcdserverpb::TxnRequest& request, const WriteLimits& limits);
bool MayBeTooLarge(const etcdserverpb::DeleteRangeRequest& request, const WriteLimits& limits);

// Counts the branches that the transaction would take now.
Status CheckWriteSize(const etcdserverpb::TxnRequest& request, mvcc::Store& store,
                      const WriteLimits& limits);
Status CheckWriteSize(const etcdserverpb::DeleteRangeRequest& request, const mvcc::Store& store,
                      const WriteLimits& limits);

}  // namespace quorate::server::apply
