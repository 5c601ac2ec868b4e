// Reads: serves client reads from the current state.
//
// A caller that needs a linearizable read has waited for it before (node::Node::Read). Results are
// complete encoded response messages, header included.
//
// Ownership: borrows the store, which must also outlive the tasks.
// Thread: the raft+apply loop.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/response_task.h"
#include "server/apply/txn_path.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

// ReadTxnTask: a read-only transaction, read in steps. Its compares and its ranges see the store as
// it was when the task began, even if a compaction passes that revision meanwhile.
class ReadTxnTask {
 public:
  ReadTxnTask(etcdserverpb::TxnRequest request, mvcc::Store& store, std::string_view header);

  // As in ResponseTask.
  Result<bool> MeasureSort(mvcc::ReadBudget& budget);
  Result<bool> Measure(mvcc::ReadBudget& budget);
  Result<bool> Step(mvcc::ReadBudget& budget);
  ResponseTask& response() { return response_; }

 private:
  Result<bool> Describe(mvcc::ReadBudget& budget);

  const etcdserverpb::TxnRequest request_;
  mvcc::Store& store_;
  const mvcc::ReadPin pin_;
  TxnPath path_;
  bool described_ = false;
  ResponseTask response_;
};

class Reads {
 public:
  Reads(mvcc::Store& store, const Identity& identity) : store_(store), identity_(identity) {}

  // See mvcc::Store::TryGet.
  std::optional<std::string> TryGet(const etcdserverpb::RangeRequest& request, Term term) const;
  // These two read everything at once. term: the current term, for the header.
  Result<std::string> Range(const etcdserverpb::RangeRequest& request, Term term) const;
  Result<std::string> Txn(const etcdserverpb::TxnRequest& request, Term term) const;

  // The same in steps. Both Txn and StartTxn REQUIRE IsReadOnly(request).
  Result<std::unique_ptr<ResponseTask>> StartRange(const etcdserverpb::RangeRequest& request,
                                                   Term term) const;
  std::unique_ptr<ReadTxnTask> StartTxn(etcdserverpb::TxnRequest request, Term term) const;

 private:
  mvcc::Store& store_;
  const Identity identity_;
};

}  // namespace quorate::server::apply
