// CompareTask: evaluates one compare of a transaction, in steps.
//
// A compare holds if it holds for every key of its range, so the task ends at the first key for
// which it does not. Revisions and versions come from the index. A record is read only if the index
// cannot decide, which is usual for values.
//
// Ownership: borrows the store and the compare. It pins nothing: if the store changes between
//   steps, the caller must hold a ReadPin.
// Thread: the raft+apply loop.
// Source: etcd server/etcdserver/txn (behaviour).
#pragma once

#include <optional>
#include <string_view>

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/mvcc/range_scan.h"
#include "server/mvcc/read_budget.h"
#include "server/mvcc/store.h"

namespace quorate::server::mvcc {

class CompareTask {
 public:
  CompareTask(Store& store, const etcdserverpb::Compare& compare, const ReadView& view);

  // Returns true when holds() is final.
  Result<bool> Step(ReadBudget& budget);
  bool holds() const { return holds_; }

 private:
  std::optional<bool> HoldsByIndex(const KeyState& key) const;
  bool HoldsFor(const Record& record) const;

  const etcdserverpb::Compare& compare_;
  RangeScan scan_;
  bool found_ = false;
  bool holds_ = true;
};

}  // namespace quorate::server::mvcc
