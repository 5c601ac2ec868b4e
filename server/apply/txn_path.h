// TxnPath: the branches that a transaction takes, found by evaluating its compares in steps.
//
// All compares, also those of nested transactions, see the state before the transaction. A nested
// transaction is evaluated only if it is in a branch that is taken.
//
// Ownership: borrows the request and the store. It pins nothing: if the store changes between
//   steps, the caller must hold a ReadPin.
// Errors: those of the store.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/mvcc/compare_task.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

class TxnPath {
 public:
  TxnPath(const etcdserverpb::TxnRequest& request, mvcc::Store& store)
      : request_(request), store_(store), view_(store.view()), current_(&request) {}

  // Returns true when the path is known, and in every later call.
  Result<bool> Step(mvcc::ReadBudget& budget);

  const etcdserverpb::TxnRequest& request() const { return request_; }
  const mvcc::ReadView& view() const { return view_; }  // what the compares see

  // The rest REQUIRES that the path is known.

  // Whether the compares of a transaction hold. 0 is the outermost; the nested ones on the path
  // follow in the order of the operations.
  bool succeeded(std::size_t transaction) const { return succeeded_[transaction]; }
  // Calls visit(RequestOp) for each range, put and deletion on the path, until it returns an error.
  template <typename Visit>
  Status ForEachOperation(Visit visit) const {
    std::size_t next = 0;
    return VisitBranch(request_, next, visit);
  }

  static const google::protobuf::RepeatedPtrField<etcdserverpb::RequestOp>& Branch(
      const etcdserverpb::TxnRequest& request, bool succeeded) {
    return succeeded ? request.success() : request.failure();
  }

 private:
  void Take(bool succeeded);
  template <typename Visit>
  Status VisitBranch(const etcdserverpb::TxnRequest& request, std::size_t& next,
                     Visit& visit) const {
    for (const etcdserverpb::RequestOp& operation : Branch(request, succeeded_[next++])) {
      TRY(operation.has_request_txn() ? VisitBranch(operation.request_txn(), next, visit)
                                      : visit(operation));
    }
    return {};
  }

  const etcdserverpb::TxnRequest& request_;
  mvcc::Store& store_;
  const mvcc::ReadView view_;
  const etcdserverpb::TxnRequest*
      current_;   // whose compares are evaluated; null: the path is known
  int held_ = 0;  // how many of its compares have held
  std::optional<mvcc::CompareTask> compare_;
  std::vector<const etcdserverpb::TxnRequest*> waiting_;  // nested ones; the next is the last
  std::vector<bool> succeeded_;
};

}  // namespace quorate::server::apply
