// Txn: applies a transaction as one change, or reads one that changes nothing.
//
// The compares have chosen the path (txn_path.h). All operations on it are checked before the first
// is carried out, because a transaction that fails midway cannot be undone. Each operation sees the
// effects of the ones before it.
//
// `response_bytes_max` limits the ranges and previous values in the response to a write. 0: no
// client waits, so no response is made. See write_response.h.
//
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <string>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/request.h"
#include "server/apply/response_task.h"
#include "server/apply/txn_path.h"
#include "server/mvcc/lease_book.h"
#include "server/mvcc/store.h"
#include "server/mvcc/write_txn.h"

namespace quorate::server::apply {

// Evaluates what remains of the path's compares, and carries out its operations. REQUIRES: the
// store has not changed since the path was begun. Errors: compacted or future revision of a range;
// lease not found; key not found for ignore_value
//   or ignore_lease. After these nothing has changed. kDataLoss, kInternal: the store failed, and
//   the process must stop.
Result<Reply> ApplyTxn(TxnPath& path, mvcc::Store& store, const mvcc::LeaseBook& leases,
                       std::size_t response_bytes_max);

// The error with which ApplyTxn would refuse the path. REQUIRES: the path is known.
Status CheckPath(const TxnPath& path, mvcc::Store& store, const mvcc::LeaseBook& leases);

// Describes the response to a read-only transaction, which is not in the log. REQUIRES: the path is
// known, and its view is pinned.
Status DescribeReadTxn(const TxnPath& path, mvcc::Store& store, ResponseTask& response);

// Checks and carries out one put. Returns the fields of PutResponse without the header: prev_kv if
// it was asked for. An unknown lease is refused.
Result<std::string> ApplyPut(const PutView& request, mvcc::WriteTxn& txn,
                             const mvcc::LeaseBook& leases);

}  // namespace quorate::server::apply
