#include "server/apply/txn.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/check.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "server/apply/execution.h"
#include "server/mvcc/range.h"
#include "server/mvcc/record.h"
#include "server/mvcc/write_txn.h"

namespace quorate::server::apply {
namespace {

using etcdserverpb::RequestOp;

Status CheckPutNow(const etcdserverpb::PutRequest& put, mvcc::Store& store,
                   const mvcc::LeaseBook& leases) {
  // etcd checks in this order within a transaction, but in another one for a single put.
  if ((put.ignore_value() || put.ignore_lease()) && !store.Latest(put.key())) {
    return errors::KeyNotFound();
  }
  if (put.lease() != 0 && !leases.Exists(LeaseId{put.lease()})) return errors::LeaseNotFound();
  return {};
}

Status CheckRangeAt(const etcdserverpb::RangeRequest& range, const mvcc::ReadView& view) {
  if (range.revision() == 0) return {};
  if (range.revision() > view.revision().value) return errors::FutureRevision();
  // A negative revision too: the compact revision is -1 when the store was never compacted.
  if (range.revision() < view.compact_revision.value) return errors::Compacted();
  return {};
}

}  // namespace

// Checks all that could fail on the path, before anything is changed.
Status CheckPath(const TxnPath& path, mvcc::Store& store, const mvcc::LeaseBook& leases) {
  std::vector<KeyRange> deleted;  // by the operations so far
  return path.ForEachOperation([&](const RequestOp& operation) -> Status {
    if (operation.has_request_range()) {
      TRY(CheckRangeAt(operation.request_range(), path.view()));
    } else if (operation.has_request_put()) {
      const etcdserverpb::PutRequest& put = operation.request_put();
      TRY(CheckPutNow(put, store, leases));
      // etcd ends here, and never starts again.
      const bool needs_key = put.ignore_value() || put.ignore_lease();
      const auto has_key = [&put](const KeyRange& range) { return range.Contains(put.key()); };
      if (needs_key && std::ranges::any_of(deleted, has_key)) return errors::KeyNotFound();
    } else if (operation.has_request_delete_range()) {
      const etcdserverpb::DeleteRangeRequest& range = operation.request_delete_range();
      deleted.push_back(KeyRange::FromEtcd(range.key(), range.range_end()));
    }
    return {};
  });
}

Result<Reply> ApplyTxn(TxnPath& path, mvcc::Store& store, const mvcc::LeaseBook& leases,
                       std::size_t response_bytes_max) {
  CHECK(path.view().revision() == store.revision());
  CHECK(path.view().compact_revision == store.compact_revision());
  mvcc::ReadBudget budget(mvcc::ReadBudget::kUnlimited);
  const bool known = TRY(path.Step(budget));
  CHECK(known);
  TRY(CheckPath(path, store, leases));
  Execution execution(store, response_bytes_max);
  execution.Begin(path, leases);
  return execution.End();
}

Status DescribeReadTxn(const TxnPath& path, mvcc::Store& store, ResponseTask& response) {
  TRY(path.ForEachOperation([&path](const RequestOp& operation) {
    return CheckRangeAt(operation.request_range(), path.view());
  }));
  fields::AppendFlag(response.fields(), etcdserverpb::TxnResponse::kSucceededFieldNumber,
                     path.succeeded(0));
  return path.ForEachOperation([&](const RequestOp& operation) -> Status {
    mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(operation.request_range());
    query.bytes_max = mvcc::kAnswerBytesMax;
    AddRangeOperation(response, path.view().revision(), TRY(store.StartRange(query, path.view())));
    return {};
  });
}

Result<std::string> ApplyPut(const PutView& request, mvcc::WriteTxn& txn,
                             const mvcc::LeaseBook& leases) {
  if (request.lease != LeaseId{} && !leases.Exists(request.lease)) return errors::LeaseNotFound();
  std::string fields;
  PutView put = request;
  std::optional<std::string> previous;
  mvcc::Record record;
  if (request.prev_kv || request.ignore_value || request.ignore_lease) {
    previous = TRY(txn.Get(request.key));
    if (previous && !mvcc::Decode(*previous, &record)) {
      return Error{Code::kDataLoss, "a stored pair is damaged"};
    }
    if (!previous && (request.ignore_value || request.ignore_lease)) return errors::KeyNotFound();
    if (request.ignore_value) put.value = record.value;
    if (request.ignore_lease) put.lease = record.lease;
  }
  if (request.prev_kv && previous) {
    fields::AppendText(fields, etcdserverpb::PutResponse::kPrevKvFieldNumber, *previous);
  }
  txn.Put(put.key, put.value, put.lease);
  return fields;
}

}  // namespace quorate::server::apply
