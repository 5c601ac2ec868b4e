// WriteSize: refuses, before it is proposed, a small write that would read too much of the store.
//
// Two things make a write larger than its request: the ranges and prev_kv in its response, and the
// values that puts with ignore_value copy. Once the entry is in the log it cannot be refused,
// because members of etcd and of earlier releases would apply it. So the member that was asked
// estimates both from its key index, without reading the values.
//
// The store may change before the entry is applied, and the estimate does not see the transaction's
// own changes. WriteResponse has the limit for those cases.
//
// Errors: kResourceExhausted: the write is too large. Those of the store, for compares.
// Thread: MayBeTooLarge from any; WriteSizeCheck on the raft+apply loop.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/txn_path.h"
#include "server/mvcc/range_task.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

struct WriteLimits {
  std::size_t request_bytes_max = 0;   // --max-request-bytes, so also the largest value
  std::size_t response_bytes_max = 0;  // --quorate-max-write-response-bytes
};

// False if the write is within the limits whatever the store holds, as nearly all writes are.
bool MayBeTooLarge(const etcdserverpb::TxnRequest& request, const WriteLimits& limits);
bool MayBeTooLarge(const etcdserverpb::DeleteRangeRequest& request, const WriteLimits& limits);

// WriteSizeCheck: adds up, in steps, what the branches that a transaction would take now would
// read. The store must outlive it.
class WriteSizeCheck {
 public:
  WriteSizeCheck(etcdserverpb::TxnRequest request, mvcc::Store& store, const WriteLimits& limits);

  // Returns true when the write is known to be within the limits.
  Result<bool> Step(mvcc::ReadBudget& budget);

 private:
  Status Note(const etcdserverpb::RequestOp& operation);

  const etcdserverpb::TxnRequest request_;
  mvcc::Store& store_;
  const WriteLimits limits_;
  const mvcc::ReadPin pin_;
  TxnPath path_;
  bool noted_ = false;
  std::vector<mvcc::RangeQuery> unmeasured_;  // their texts point into request_
  std::optional<mvcc::RangeTask> range_;      // of the last of those
  std::size_t response_bytes_ = 0;
  std::size_t copied_bytes_ = 0;
};

}  // namespace quorate::server::apply
