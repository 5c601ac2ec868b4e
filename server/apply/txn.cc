#include "server/apply/txn.h"

#include <algorithm>
#include <compare>
#include <functional>
#include <optional>
#include <vector>

#include "foundation/base/bytes.h"
#include "foundation/base/etcd_errors.h"
#include "foundation/base/fields.h"
#include "server/mvcc/range.h"
#include "server/mvcc/record.h"

namespace quorate::server::apply {
namespace {

using etcdserverpb::Compare;
using etcdserverpb::RequestOp;
using etcdserverpb::TxnRequest;

using Operations = google::protobuf::RepeatedPtrField<RequestOp>;

// Path: which branch is chosen, for the transaction and then for each nested one that is carried
// out, in the order of the operations.
using Path = std::vector<bool>;

// Field numbers in ResponseOp.
constexpr unsigned kResponseRange = 1;
constexpr unsigned kResponsePut = 2;
constexpr unsigned kResponseDeleteRange = 3;
constexpr unsigned kResponseTxn = 4;

// Every member evaluates compares, so it reads a range in pages of this size.
constexpr std::size_t kComparePageBytes = std::size_t{256} << 10U;

bool Holds(Compare::CompareResult wanted, std::strong_ordering actual) {
  switch (wanted) {
    case Compare::EQUAL:
      return actual == std::strong_ordering::equal;
    case Compare::NOT_EQUAL:
      return actual != std::strong_ordering::equal;
    case Compare::GREATER:
      return actual == std::strong_ordering::greater;
    case Compare::LESS:
      return actual == std::strong_ordering::less;
    default:
      return true;  // as etcd does for an unknown result
  }
}

bool HoldsFor(const Compare& compare, const mvcc::Record& record) {
  const auto order = [&compare](auto actual, auto wanted) {
    return Holds(compare.result(), actual <=> wanted);
  };
  switch (compare.target()) {
    case Compare::VALUE:
      return order(record.value, std::string_view(compare.value()));
    case Compare::CREATE:
      return order(record.create_revision.value, compare.create_revision());
    case Compare::MOD:
      return order(record.mod_revision.value, compare.mod_revision());
    case Compare::VERSION:
      return order(record.version, compare.version());
    case Compare::LEASE:
      return order(record.lease.value, compare.lease());
    default:  // for an unknown target, etcd compares 0 with 0
      return order(0, 0);
  }
}

// Calls visit(KeyValue bytes) for each pair of an answer until it returns false.
void ForEachPair(std::string_view body, const std::function<bool(std::string_view)>& visit) {
  constexpr unsigned char kPairsTag = (2U << 3U) | 2U;
  while (!body.empty() && static_cast<unsigned char>(body.front()) == kPairsTag) {
    body.remove_prefix(1);
    std::uint64_t size = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(body.front());
      body.remove_prefix(1);
      size |= static_cast<std::uint64_t>(byte & 0x7FU) << shift;
      if (byte < 0x80) break;
    }
    if (!visit(body.substr(0, size))) return;
    body.remove_prefix(size);
  }
}

Result<bool> Evaluate(const Compare& compare, mvcc::Store& store) {
  mvcc::RangeQuery query;
  query.key = compare.key();
  query.range_end = compare.range_end();
  query.page_bytes = kComparePageBytes;
  mvcc::RangeAnswer page = TRY(store.Range(query));
  if (page.rows == 0) {
    if (compare.target() == Compare::VALUE) return false;
    return HoldsFor(compare, mvcc::Record{});
  }
  while (true) {
    bool all = true;
    ForEachPair(page.body, [&](std::string_view pair) {
      mvcc::Record record;
      all = mvcc::Decode(pair, &record) && HoldsFor(compare, record);
      return all;
    });
    if (!all || !page.more) return all;
    const std::string next = std::move(page.next);
    query.key = next;
    page = TRY(store.Range(query));
  }
}

const Operations& Chosen(const TxnRequest& request, bool succeeded) {
  return succeeded ? request.success() : request.failure();
}

Status ChoosePath(const TxnRequest& request, mvcc::Store& store, Path& path) {
  bool succeeded = true;
  for (const Compare& compare : request.compare()) {
    succeeded = TRY(Evaluate(compare, store));
    if (!succeeded) break;
  }
  path.push_back(succeeded);
  for (const RequestOp& operation : Chosen(request, succeeded)) {
    if (operation.has_request_txn()) TRY(ChoosePath(operation.request_txn(), store, path));
  }
  return {};
}

Status CheckPutNow(const etcdserverpb::PutRequest& put, mvcc::Store& store,
                   const mvcc::LeaseBook& leases) {
  // etcd checks in this order within a transaction, but in another one for a single put.
  if ((put.ignore_value() || put.ignore_lease()) && !store.Latest(put.key())) {
    return errors::KeyNotFound();
  }
  if (put.lease() != 0 && !leases.Exists(LeaseId{put.lease()})) return errors::LeaseNotFound();
  return {};
}

Status CheckRangeNow(const etcdserverpb::RangeRequest& range, const mvcc::Store& store) {
  if (range.revision() == 0) return {};
  if (range.revision() > store.revision().value) return errors::FutureRevision();
  // A negative revision too: the compact revision is -1 when the store was never compacted.
  if (range.revision() < store.compact_revision().value) return errors::Compacted();
  return {};
}

// Checks all that could fail on the chosen path, before anything is changed. `next` counts the
// transactions visited so far, `deleted` has the keys that the path deletes before.
Status CheckPath(const TxnRequest& request, mvcc::Store& store, const mvcc::LeaseBook* leases,
                 const Path& path, std::size_t& next, std::vector<KeyRange>& deleted) {
  for (const RequestOp& operation : Chosen(request, path[next++])) {
    if (operation.has_request_range()) {
      TRY(CheckRangeNow(operation.request_range(), store));
    } else if (operation.has_request_put() && leases != nullptr) {
      const etcdserverpb::PutRequest& put = operation.request_put();
      TRY(CheckPutNow(put, store, *leases));
      // etcd ends here, and never starts again.
      const bool needs_key = put.ignore_value() || put.ignore_lease();
      const auto has_key = [&put](const KeyRange& range) { return range.Contains(put.key()); };
      if (needs_key && std::ranges::any_of(deleted, has_key)) return errors::KeyNotFound();
    } else if (operation.has_request_delete_range()) {
      const etcdserverpb::DeleteRangeRequest& range = operation.request_delete_range();
      deleted.push_back(KeyRange::FromEtcd(range.key(), range.range_end()));
    } else if (operation.has_request_txn()) {
      TRY(CheckPath(operation.request_txn(), store, leases, path, next, deleted));
    }
  }
  return {};
}

void CollectOperations(const TxnRequest& request, const Path& path, std::size_t& next,
                       std::vector<const RequestOp*>& operations) {
  for (const RequestOp& operation : Chosen(request, path[next++])) {
    if (operation.has_request_txn()) {
      CollectOperations(operation.request_txn(), path, next, operations);
    } else {
      operations.push_back(&operation);
    }
  }
}

// Appends a ResponseOp whose response has this header and these other fields. Copies them once.
void AppendOperation(std::string& body, unsigned field, std::string_view header,
                     std::string_view response) {
  constexpr unsigned kResponses = 3;
  const std::size_t size = fields::TextSize(header.size()) + response.size();
  fields::AppendLength(body, kResponses, fields::TextSize(size));
  fields::AppendLength(body, field, size);
  fields::AppendText(body, 1, header);
  body += response;
}

// Reads a range that only the response needs. The answer is empty if the budget is not open.
Result<mvcc::RangeAnswer> ReadForResponse(mvcc::RangeQuery query, mvcc::WriteTxn& txn,
                                          ResponseBudget& budget) {
  if (!budget.open()) return mvcc::RangeAnswer{};
  query.bytes_max = budget.left();
  Result<mvcc::RangeAnswer> answer = txn.Range(query);
  if (!answer.ok() && answer.error().code == Code::kResourceExhausted) {
    budget.Exceed();
    return mvcc::RangeAnswer{};
  }
  if (answer.ok()) budget.Spend(answer->body.size());
  return answer;
}

class Execution {
 public:
  Execution(mvcc::WriteTxn& txn, const mvcc::LeaseBook& leases, const Path& path,
            ResponseBudget& budget)
      : txn_(txn), leases_(leases), path_(path), budget_(budget) {}

  // Carries out the chosen branch. Returns the fields of TxnResponse without the header, which are
  // complete only if the budget is still open.
  Result<std::string> Run(const TxnRequest& request) {
    const bool succeeded = path_[next_++];
    std::string body;
    fields::AppendFlag(body, 2, succeeded);
    for (const RequestOp& operation : Chosen(request, succeeded)) {
      TRY(RunOne(operation, body));
    }
    return body;
  }

 private:
  Status RunOne(const RequestOp& operation, std::string& body) {
    switch (operation.request_case()) {
      case RequestOp::kRequestRange: {
        const auto query = mvcc::RangeQuery::FromProto(operation.request_range());
        Append(body, kResponseRange, TRY(ReadForResponse(query, txn_, budget_)).body);
        return {};
      }
      case RequestOp::kRequestPut: {
        const auto& put = operation.request_put();
        const std::string fields = TRY(ApplyPut({.key = put.key(),
                                                 .value = put.value(),
                                                 .lease = LeaseId{put.lease()},
                                                 .prev_kv = put.prev_kv() && budget_.open(),
                                                 .ignore_value = put.ignore_value(),
                                                 .ignore_lease = put.ignore_lease()},
                                                txn_, leases_));
        budget_.Spend(fields.size());
        Append(body, kResponsePut, fields);
        return {};
      }
      case RequestOp::kRequestDeleteRange:
        Append(body, kResponseDeleteRange,
               TRY(ApplyDeleteRange(operation.request_delete_range(), txn_, budget_)));
        return {};
      case RequestOp::kRequestTxn: {
        const std::string nested = TRY(Run(operation.request_txn()));
        if (budget_.open()) AppendOperation(body, kResponseTxn, {}, nested);
        return {};
      }
      case RequestOp::REQUEST_NOT_SET:
        return {};
    }
    return {};
  }

  void Append(std::string& body, unsigned field, std::string_view response) const {
    if (budget_.open()) AppendOperation(body, field, MakeNestedHeader(txn_.revision()), response);
  }

  mvcc::WriteTxn& txn_;
  const mvcc::LeaseBook& leases_;
  const Path& path_;
  ResponseBudget& budget_;
  std::size_t next_ = 0;
};

}  // namespace

Result<Reply> ApplyTxn(const TxnRequest& request, mvcc::Store& store, const mvcc::LeaseBook& leases,
                       ResponseBudget budget) {
  Path path;
  TRY(ChoosePath(request, store, path));
  std::size_t next = 0;
  std::vector<KeyRange> deleted;
  TRY(CheckPath(request, store, &leases, path, next, deleted));
  mvcc::WriteTxn txn(store);
  Result<std::string> body = Execution(txn, leases, path, budget).Run(request);
  const Revision revision = txn.End();
  // Some of the operations were carried out, so this member's state differs from that of the
  // others.
  if (!body.ok()) {
    return Error{Code::kDataLoss, "transaction failed midway: " + body.error().message};
  }
  if (budget.exceeded()) {
    return Annotate(AppliedWithoutResponse(revision, budget),
                    path[0] ? "txn succeeded" : "txn took its failure branch");
  }
  return Reply{.revision = revision, .body = std::move(*body)};
}

Result<Reply> ReadTxn(const TxnRequest& request, mvcc::Store& store) {
  Path path;
  TRY(ChoosePath(request, store, path));
  std::size_t next = 0;
  std::vector<KeyRange> deleted;
  TRY(CheckPath(request, store, nullptr, path, next, deleted));
  std::string body;
  fields::AppendFlag(body, 2, path[0]);
  for (const RequestOp& operation : Chosen(request, path[0])) {
    auto query = mvcc::RangeQuery::FromProto(operation.request_range());
    query.bytes_max = mvcc::kAnswerBytesMax - std::min(mvcc::kAnswerBytesMax, body.size());
    const mvcc::RangeAnswer answer = TRY(store.Range(query));
    AppendOperation(body, kResponseRange, MakeNestedHeader(answer.revision), answer.body);
  }
  return Reply{.revision = store.revision(), .body = std::move(body)};
}

Result<std::vector<const RequestOp*>> ChosenOperations(const TxnRequest& request,
                                                       mvcc::Store& store) {
  Path path;
  TRY(ChoosePath(request, store, path));
  std::size_t next = 0;
  std::vector<const RequestOp*> operations;
  CollectOperations(request, path, next, operations);
  return operations;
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
  if (request.prev_kv && previous) fields::AppendText(fields, 2, *previous);
  txn.Put(put.key, put.value, put.lease);
  return fields;
}

Result<std::string> ApplyDeleteRange(const etcdserverpb::DeleteRangeRequest& request,
                                     mvcc::WriteTxn& txn, ResponseBudget& budget) {
  mvcc::RangeAnswer previous;
  if (request.prev_kv()) {
    mvcc::RangeQuery query;
    query.key = request.key();
    query.range_end = request.range_end();
    previous = TRY(ReadForResponse(query, txn, budget));
  }
  std::string fields;
  fields::AppendUnlessZero(fields, 2, txn.DeleteRange(request.key(), request.range_end()));
  fields.reserve(fields.size() + previous.body.size());
  ForEachPair(previous.body, [&fields](std::string_view pair) {
    fields::AppendText(fields, 3, pair);
    return true;
  });
  return fields;
}

Error AppliedWithoutResponse(Revision revision, const ResponseBudget& budget) {
  return Error{Code::kUnknown, "the write was applied at revision " +
                                   std::to_string(revision.value) + ", but its response exceeds " +
                                   std::to_string(budget.limit()) +
                                   " bytes (--quorate-max-write-response-bytes); do not repeat it"};
}

}  // namespace quorate::server::apply
