#include "server/apply/execution.h"

#include <utility>

#include "foundation/base/fields.h"
#include "server/apply/txn.h"
#include "server/apply/write_response.h"

namespace quorate::server::apply {
namespace {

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

}  // namespace

void AddRangeOperation(ResponseTask& response, Revision revision,
                       std::unique_ptr<mvcc::RangeTask> range) {
  OpenOperation(response, kResponseRange, MakeNestedHeader(revision));
  response.Add(std::move(range));
  CloseOperation(response);
}

void Execution::Begin(const TxnPath& path, const mvcc::LeaseBook& leases) {
  path_ = &path;
  leases_ = &leases;
  EnterBranch(path.request());
}

void Execution::Begin(const etcdserverpb::DeleteRangeRequest& request) {
  status_ = BeginDeletion(request);
}

void Execution::Begin(const lease::KeyList& revoked) {
  revocation_ = {revoked.begin(), revoked.end()};
}

bool Execution::Step(mvcc::StepBudget budget) {
  while (!failed() && !budget.spent()) {
    if (deletion_) {
      if (ContinueDeletion(*deletion_, budget)) deletion_.reset();
    } else if (!branches_.empty()) {
      status_ = RunNextOperation();
      budget.Charge(1);
    } else if (revocation_ && revocation_->next != revocation_->end) {
      txn_.DeleteSome(*revocation_->next, "", budget);
      ++revocation_->next;
    } else {
      return true;
    }
  }
  return failed();
}

Result<Reply> Execution::End() {
  Step(SIZE_MAX);
  Reply reply{.revision = txn_.End()};
  if (failed()) {
    // Some of the operations were carried out, so this member's state differs from the others'.
    const Code code = status_.error().code == Code::kInternal ? Code::kInternal : Code::kDataLoss;
    return Error{code, "transaction failed midway: " + status_.error().message};
  }
  if (!response_.has_ranges()) {
    reply.body = std::move(response_.fields());
    return reply;
  }
  std::string_view branch;
  if (path_ != nullptr)
    branch = path_->succeeded(0) ? "txn succeeded" : "txn took its failure branch";
  reply.unread = std::make_shared<WriteResponse>(
      WriteResponse{std::move(response_), bytes_max_, reply.revision, branch});
  return reply;
}

void Execution::EnterBranch(const etcdserverpb::TxnRequest& request) {
  const bool succeeded = path_->succeeded(branches_entered_++);
  fields::AppendFlag(response_.fields(), kSucceeded, succeeded);
  branches_.push_back({&TxnPath::Branch(request, succeeded)});
}

Status Execution::RunNextOperation() {
  OpenBranch& branch = branches_.back();
  if (branch.next == branch.operations->size()) {
    branches_.pop_back();
    if (answers() && !branches_.empty()) CloseOperation(response_);
    return {};
  }
  const etcdserverpb::RequestOp& operation = branch.operations->Get(branch.next++);
  if (operation.has_request_range()) return Range(operation.request_range());
  if (operation.has_request_put()) return Put(operation.request_put());
  if (operation.has_request_delete_range()) return BeginDeletion(operation.request_delete_range());
  if (operation.has_request_txn()) {
    if (answers()) OpenOperation(response_, kResponseTxn, {});
    EnterBranch(operation.request_txn());
  }
  return {};
}

Status Execution::Range(const etcdserverpb::RangeRequest& request) {
  if (!answers()) return {};
  mvcc::RangeQuery query = mvcc::RangeQuery::FromProto(request);
  query.bytes_max = bytes_max_;
  RangePtr range = TRY(txn_.StartRange(query));
  AddRangeOperation(response_, txn_.revision(), std::move(range));
  return {};
}

Status Execution::Put(const etcdserverpb::PutRequest& put) {
  RangePtr previous;
  if (put.prev_kv()) previous = TRY(StartPrevious(put.key(), {}, kPutPrevKv));
  const PutView view{.key = put.key(),
                     .value = put.value(),
                     .lease = LeaseId{put.lease()},
                     .ignore_value = put.ignore_value(),
                     .ignore_lease = put.ignore_lease()};
  TRY(ApplyPut(view, txn_, *leases_));
  if (!answers()) return {};
  OpenOperation(response_, kResponsePut, MakeNestedHeader(txn_.revision()));
  if (previous) response_.Add(std::move(previous));
  CloseOperation(response_);
  return {};
}

Status Execution::BeginDeletion(const etcdserverpb::DeleteRangeRequest& request) {
  RangePtr previous;
  if (request.prev_kv()) {
    previous = TRY(StartPrevious(request.key(), request.range_end(), kDeletePrevKvs));
  }
  deletion_ = Deletion{&request, std::move(previous), txn_.changes()};
  return {};
}

bool Execution::ContinueDeletion(Deletion& deletion, mvcc::StepBudget& budget) {
  const std::string& from = deletion.next ? *deletion.next : deletion.request->key();
  deletion.next = txn_.DeleteSome(from, deletion.request->range_end(), budget);
  if (deletion.next) return false;
  if (!answers()) return true;
  const bool nested = path_ != nullptr;
  if (nested) OpenOperation(response_, kResponseDeleteRange, MakeNestedHeader(txn_.revision()));
  fields::AppendUnlessZero(response_.fields(), kDeleted, txn_.changes() - deletion.changes_before);
  if (deletion.previous) response_.Add(std::move(deletion.previous));
  if (nested) CloseOperation(response_);
  return true;
}

Result<Execution::RangePtr> Execution::StartPrevious(std::string_view key,
                                                     std::string_view range_end, unsigned field) {
  if (!answers()) return RangePtr();
  mvcc::RangeQuery query;
  query.key = key;
  query.range_end = range_end;
  query.rows_field = field;
  query.rows_only = true;
  return txn_.StartRange(query);
}

}  // namespace quorate::server::apply
