// Execution: carries out the operations of one write as one revision, and describes its response.
//
// A small write calls Begin and End. A large one takes steps in between (large_deletion.h).
//
// Ownership: borrows the store, and what Begin is given.
// Thread: the raft+apply loop.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/apply/response_task.h"
#include "server/apply/txn_path.h"
#include "server/lease/attached_keys.h"
#include "server/mvcc/write_txn.h"

namespace quorate::server::apply {

// Adds a ResponseOp with this range to the response of a transaction.
void AddRangeOperation(ResponseTask& response, Revision revision,
                       std::unique_ptr<mvcc::RangeTask> range);

class Execution {
 public:
  // response_bytes_max: see txn.h.
  Execution(mvcc::Store& store, std::size_t response_bytes_max,
            mvcc::WriteTxn::Size size = mvcc::WriteTxn::Size::kSmall)
      : txn_(store, size), bytes_max_(response_bytes_max), response_(response_bytes_max) {}

  // One of these says what to do. The first REQUIRES that CheckPath accepts the path.
  void Begin(const TxnPath& path, const mvcc::LeaseBook& leases);
  void Begin(const etcdserverpb::DeleteRangeRequest& request);
  void Begin(const lease::KeyList& revoked);

  // Returns true when all operations are carried out, or one has failed.
  bool Step(mvcc::StepBudget budget);
  bool failed() const { return !status_.ok(); }
  // Carries out the rest, and makes the revision visible. Must be called. Errors: kDataLoss,
  // kInternal: the store failed midway, and the process must stop.
  Result<Reply> End();

 private:
  using RangePtr = std::unique_ptr<mvcc::RangeTask>;
  struct OpenBranch {
    const google::protobuf::RepeatedPtrField<etcdserverpb::RequestOp>* operations;
    int next = 0;
  };
  struct Deletion {
    const etcdserverpb::DeleteRangeRequest* request;
    RangePtr previous;
    std::int64_t changes_before;
    std::optional<std::string> next = std::nullopt;
  };
  struct Revocation {
    lease::KeyList::Iterator next;
    lease::KeyList::Iterator end;
  };

  bool answers() const { return bytes_max_ > 0; }
  void EnterBranch(const etcdserverpb::TxnRequest& request);
  Status RunNextOperation();
  Status Range(const etcdserverpb::RangeRequest& request);
  Status Put(const etcdserverpb::PutRequest& put);
  Status BeginDeletion(const etcdserverpb::DeleteRangeRequest& request);
  bool ContinueDeletion(Deletion& deletion, mvcc::StepBudget& budget);
  // The keys as they are before the next change; null if no client waits for them.
  Result<RangePtr> StartPrevious(std::string_view key, std::string_view range_end, unsigned field);

  mvcc::WriteTxn txn_;
  const std::size_t bytes_max_;
  ResponseTask response_;
  const TxnPath* path_ = nullptr;
  const mvcc::LeaseBook* leases_ = nullptr;
  std::size_t branches_entered_ = 0;
  std::vector<OpenBranch> branches_;  // the outermost first
  std::optional<Deletion> deletion_;
  std::optional<Revocation> revocation_;
  Status status_;
};

}  // namespace quorate::server::apply
