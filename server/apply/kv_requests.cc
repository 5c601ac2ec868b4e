#include "server/apply/kv_requests.h"

#include <string>
#include <utility>

#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "server/apply/execution.h"
#include "server/apply/txn.h"
#include "server/mvcc/write_txn.h"

namespace quorate::server::apply {
namespace {

// Every member refuses a bad request alike. But the others have applied an entry for which only
// this member could not read a row, so it must not go on to the next one.
bool IsReadFailure(const Error& error) {
  return error.code == Code::kDataLoss || error.code == Code::kInternal;
}

}  // namespace

// In all of these, every member makes the change. The quota and the response limit are this
// member's own settings, so they may only turn the response into an error.

Result<Reply> Put(const PutView& request, State& state) {
  const bool fits = state.quota.Admits(PutCost(request.key.size(), request.value.size()));
  mvcc::WriteTxn txn(state.store);
  Result<std::string> fields = ApplyPut(request, txn, state.lessor);
  CHECK(txn.changed() == fields.ok());
  const Revision revision = txn.End();
  if (!fields.ok()) {
    if (IsReadFailure(fields.error())) return state.Fail(fields.error());
    return std::move(fields).error();
  }
  if (!fits) return errors::NoSpace();
  return Reply{.revision = revision, .body = std::move(*fields)};
}

Result<Reply> DeleteRange(const etcdserverpb::DeleteRangeRequest& request, State& state,
                          std::size_t response_bytes_max) {
  Execution execution(state.store, response_bytes_max);
  execution.Begin(request);
  Result<Reply> reply = execution.End();
  if (!reply.ok()) return state.Fail(reply.error());
  return reply;
}

Result<Reply> Txn(TxnPath& path, State& state, std::size_t response_bytes_max) {
  const bool fits = state.quota.Admits(TxnCost(path.request()));
  Result<Reply> reply = ApplyTxn(path, state.store, state.lessor, response_bytes_max);
  if (!reply.ok()) {
    if (IsReadFailure(reply.error())) return state.Fail(reply.error());
    return reply;
  }
  if (!fits) return errors::NoSpace();
  return reply;
}

Result<Reply> Compact(const etcdserverpb::CompactionRequest& request, State& state) {
  const Revision at{request.revision()};
  TRY(state.store.Compact(at));
  CHECK(at == state.store.compact_revision() && at <= state.store.revision());
  Reply reply{.revision = state.store.revision()};
  if (request.physical() && state.store.finished_compact_revision() < at) reply.compaction = at;
  return reply;
}

}  // namespace quorate::server::apply
