#include "server/apply/revision_check.h"

#include <algorithm>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "server/apply/txn.h"

namespace quorate::server::apply {

bool ReadsAtRevision(const etcdserverpb::TxnRequest& request) {
  const auto names_revision = [](const etcdserverpb::RequestOp& operation) {
    return operation.request_range().revision() != 0;
  };
  return std::ranges::any_of(request.success(), names_revision) ||
         std::ranges::any_of(request.failure(), names_revision);
}

RevisionCheck::RevisionCheck(etcdserverpb::TxnRequest request, mvcc::Store& store,
                             const mvcc::LeaseBook& leases)
    : request_(std::move(request)),
      store_(store),
      leases_(leases),
      pin_(store.Pin(store.compact_revision())),
      path_(request_, store) {}

Result<bool> RevisionCheck::Step(mvcc::ReadBudget& budget) {
  if (!TRY(path_.Step(budget))) return false;
  const Status checked = CheckPath(path_, store_, leases_);
  if (checked.ok()) return true;
  // All members agree on the errors of puts, so the log decides those.
  const Error& error = checked.error();
  if (error != errors::Compacted() && error != errors::FutureRevision()) return true;
  return error;
}

}  // namespace quorate::server::apply
