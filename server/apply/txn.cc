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
#include "server/apply/write_response.h"
#include "server/mvcc/range.h"
#include "server/mvcc/record.h"

namespace quorate::server::apply {
namespace {

using etcdserverpb::RequestOp;
using etcdserverpb::TxnRequest;

// Field numbers in TxnResponse.
constexpr unsigned kSucceeded = 2;
constexpr unsigned kResponses = 3;
// Field numbers in ResponseOp.
constexpr unsigned kResponseRange = 1;
constexpr unsigned kResponsePut = 2;
constexpr unsigned kResponseDeleteRange = 3;
constexpr unsigned kResponseTxn = 4;
// Field numbers in PutResponse and DeleteRangeResponse.
constexpr unsigned kPutPrevKv = 2;
constexpr unsigned kDeleted = 2;
constexpr unsigned kDeletePrevKvs = 3;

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

namespace {

// Begins a ResponseOp, and in it the response in `field` with this header.
void OpenOperation(ResponseTask& response, unsigned field, std::string_view header) {
  response.Open(kResponses);
  response.Open(field);
  fields::AppendText(response.fields(), 1, header);
}

void CloseOperation(ResponseTask& response) {
  response.Close();
  response.Close();
}

// Execution: carries out the operations of one write, and describes its response.
class Execution {
 public:
  Execution(mvcc::Store& store, std::size_t response_bytes_max)
      : txn_(store), bytes_max_(response_bytes_max), response_(response_bytes_max) {}

  // Carries out the branch of the next transaction on the path.
  Status Run(const TxnRequest& request, const TxnPath& path, const mvcc::LeaseBook& leases) {
    const bool succeeded = path.succeeded(next_++);
    fields::AppendFlag(response_.fields(), kSucceeded, succeeded);
    for (const RequestOp& operation : TxnPath::Branch(request, succeeded)) {
      if (operation.has_request_range()) {
        TRY(Range(operation.request_range()));
      } else if (operation.has_request_put()) {
        TRY(Put(operation.request_put(), leases));
      } else if (operation.has_request_delete_range()) {
        TRY(Delete(operation.request_delete_range(), /*nested=*/true));
      } else if (operation.has_request_txn()) {
        if (answers()) OpenOperation(response_, kResponseTxn, {});
        TRY(Run(operation.request_txn(), path, leases));
        if (answers()) CloseOperation(response_);
      }
    }
    return {};
  }

  Status Delete(const etcdserverpb::DeleteRangeRequest& request, bool nested) {
    RangePtr previous;
    if (request.prev_kv()) {
      previous = TRY(StartPrevious(request.key(), request.range_end(), kDeletePrevKvs));
    }
    const std::int64_t deleted = txn_.DeleteRange(request.key(), request.range_end());
    if (!answers()) return {};
    if (nested) OpenOperation(response_, kResponseDeleteRange, MakeNestedHeader(txn_.revision()));
    fields::AppendUnlessZero(response_.fields(), kDeleted, deleted);
    if (previous) response_.Add(std::move(previous));
    if (nested) CloseOperation(response_);
    return {};
  }

  // Must be called, also after an error. `branch`: see WriteResponse.
  Reply End(std::string_view branch) {
    Reply reply{.revision = txn_.End()};
    if (response_.has_ranges()) {
      reply.unread = std::make_shared<WriteResponse>(
          WriteResponse{std::move(response_), bytes_max_, reply.revision, branch});
    } else {
      reply.body = std::move(response_.fields());
    }
    return reply;
  }

 private:
  using RangePtr = std::unique_ptr<mvcc::RangeTask>;

  bool answers() const { return bytes_max_ > 0; }

  Status Range(const etcdserverpb::RangeRequest& request) {
    if (!answers()) return {};
    mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(request);
    query.bytes_max = bytes_max_;
    RangePtr range = TRY(txn_.StartRange(query));
    OpenOperation(response_, kResponseRange, MakeNestedHeader(txn_.revision()));
    response_.Add(std::move(range));
    CloseOperation(response_);
    return {};
  }

  Status Put(const etcdserverpb::PutRequest& put, const mvcc::LeaseBook& leases) {
    RangePtr previous;
    if (put.prev_kv()) previous = TRY(StartPrevious(put.key(), {}, kPutPrevKv));
    const PutView view{.key = put.key(),
                       .value = put.value(),
                       .lease = LeaseId{put.lease()},
                       .ignore_value = put.ignore_value(),
                       .ignore_lease = put.ignore_lease()};
    TRY(ApplyPut(view, txn_, leases));
    if (!answers()) return {};
    OpenOperation(response_, kResponsePut, MakeNestedHeader(txn_.revision()));
    if (previous) response_.Add(std::move(previous));
    CloseOperation(response_);
    return {};
  }

  // The keys as they are before the next change; null if no client waits for them.
  Result<RangePtr> StartPrevious(std::string_view key, std::string_view range_end, unsigned field) {
    if (!answers()) return RangePtr();
    mvcc::RangeQuery query;
    query.key = key;
    query.range_end = range_end;
    query.rows_field = field;
    query.rows_only = true;
    return txn_.StartRange(query);
  }

  mvcc::WriteTxn txn_;
  const std::size_t bytes_max_;
  ResponseTask response_;
  std::size_t next_ = 0;  // how many transactions of the path have begun
};

}  // namespace

Result<Reply> ApplyTxn(TxnPath& path, mvcc::Store& store, const mvcc::LeaseBook& leases,
                       std::size_t response_bytes_max) {
  CHECK(path.view().revision() == store.revision());
  CHECK(path.view().compact_revision == store.compact_revision());
  mvcc::ReadBudget budget(mvcc::ReadBudget::kUnlimited);
  const bool known = TRY(path.Step(budget));
  CHECK(known);
  TRY(CheckPath(path, store, leases));
  Execution execution(store, response_bytes_max);
  const Status ran = execution.Run(path.request(), path, leases);
  Reply reply = execution.End(path.succeeded(0) ? "txn succeeded" : "txn took its failure branch");
  if (ran.ok()) return reply;
  // Some of the operations were carried out, so this member's state differs from that of the
  // others.
  const Code code = ran.error().code == Code::kInternal ? Code::kInternal : Code::kDataLoss;
  return Error{code, "transaction failed midway: " + ran.error().message};
}

Status DescribeReadTxn(const TxnPath& path, mvcc::Store& store, ResponseTask& response) {
  TRY(path.ForEachOperation([&path](const RequestOp& operation) {
    return CheckRangeAt(operation.request_range(), path.view());
  }));
  fields::AppendFlag(response.fields(), kSucceeded, path.succeeded(0));
  return path.ForEachOperation([&](const RequestOp& operation) -> Status {
    mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(operation.request_range());
    query.bytes_max = mvcc::kAnswerBytesMax;
    OpenOperation(response, kResponseRange, MakeNestedHeader(path.view().revision()));
    response.Add(TRY(store.StartRange(query, path.view())));
    CloseOperation(response);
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
  if (request.prev_kv && previous) fields::AppendText(fields, kPutPrevKv, *previous);
  txn.Put(put.key, put.value, put.lease);
  return fields;
}

Result<Reply> ApplyDeleteRange(const etcdserverpb::DeleteRangeRequest& request, mvcc::Store& store,
                               std::size_t response_bytes_max) {
  Execution execution(store, response_bytes_max);
  const Status deleted = execution.Delete(request, /*nested=*/false);
  Reply reply = execution.End({});
  TRY(deleted);
  return reply;
}

}  // namespace quorate::server::apply
