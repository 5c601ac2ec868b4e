#include "server/apply/kv_requests.h"

#include <string>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/apply/txn.h"

namespace quorate::server::apply {

// In all of these, every member makes the change. The quota and the response budget are this
// member's own settings, so they may only turn the response into an error.

Result<Reply> Put(const PutView& request, State& state) {
  const bool fits = state.quota.Admits(PutCost(request.key.size(), request.value.size()));
  mvcc::WriteTxn txn(state.store);
  Result<std::string> fields = ApplyPut(request, txn, state.lessor);
  const Revision revision = txn.End();
  if (!fields.ok()) {
    if (fields.error().code == Code::kDataLoss) return state.Fail(fields.error());
    return std::move(fields).error();
  }
  if (!fits) return errors::NoSpace();
  return Reply{.revision = revision, .body = std::move(*fields)};
}

Result<Reply> DeleteRange(const etcdserverpb::DeleteRangeRequest& request, State& state,
                          ResponseBudget budget) {
  mvcc::WriteTxn txn(state.store);
  Result<std::string> fields = ApplyDeleteRange(request, txn, budget);
  const Revision revision = txn.End();
  if (!fields.ok()) return state.Fail(fields.error());
  if (budget.exceeded()) return AppliedWithoutResponse(revision, budget);
  return Reply{.revision = revision, .body = std::move(*fields)};
}

Result<Reply> Txn(const etcdserverpb::TxnRequest& request, State& state, ResponseBudget budget) {
  const bool fits = state.quota.Admits(TxnCost(request));
  Result<Reply> reply = ApplyTxn(request, state.store, state.lessor, budget);
  if (!reply.ok()) {
    if (reply.error().code == Code::kDataLoss) return state.Fail(reply.error());
    return reply;
  }
  if (!fits) return errors::NoSpace();
  return reply;
}

Result<Reply> Compact(const etcdserverpb::CompactionRequest& request, State& state) {
  const Revision at{request.revision()};
  TRY(state.store.Compact(at));
  Reply reply{.revision = state.store.revision()};
  if (request.physical() && state.store.finished_compact_revision() < at) reply.compaction = at;
  return reply;
}

}  // namespace quorate::server::apply
