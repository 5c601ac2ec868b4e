// Txn: applies a transaction: its compares, then one of its two branches, as one change.
//
// All compares, also those of nested transactions, see the state before the transaction. Then all
// operations on the chosen branches are checked before the first is carried out, because a
// transaction that fails midway cannot be undone. Each operation sees the effects of the ones
// before it.
//
// Thread: the raft+apply loop.
#pragma once

#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/request.h"
#include "server/apply/response_budget.h"
#include "server/mvcc/lease_book.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

// Errors: compacted or future revision of a range; lease not found; key not found for ignore_value
//   or ignore_lease. After these nothing has changed. kDataLoss: the store failed, and the process
//   must stop. kUnknown: the changes were made, but the response exceeds the budget.
Result<Reply> ApplyTxn(const etcdserverpb::TxnRequest& request, mvcc::Store& store,
                       const mvcc::LeaseBook& leases, ResponseBudget budget);

// The same for a read-only transaction, which is not in the log.
Result<Reply> ReadTxn(const etcdserverpb::TxnRequest& request, mvcc::Store& store);

// The operations that the transaction would carry out now, with those of nested transactions.
Result<std::vector<const etcdserverpb::RequestOp*>> ChosenOperations(
    const etcdserverpb::TxnRequest& request, mvcc::Store& store);

// Checks and carries out one put. Returns the fields of PutResponse without the header: prev_kv if
// it was asked for. An unknown lease is refused.
Result<std::string> ApplyPut(const PutView& request, mvcc::WriteTxn& txn,
                             const mvcc::LeaseBook& leases);

// Carries out one deletion. Returns the fields of DeleteRangeResponse without the header, which are
// complete only if the budget is still open.
Result<std::string> ApplyDeleteRange(const etcdserverpb::DeleteRangeRequest& request,
                                     mvcc::WriteTxn& txn, ResponseBudget& budget);

// The error for a write that was applied, but whose response exceeded the budget. Its code is
// kUnknown: clients take kResourceExhausted for "nothing happened", and may retry on kUnavailable.
Error AppliedWithoutResponse(Revision revision, const ResponseBudget& budget);

}  // namespace quorate::server::apply
