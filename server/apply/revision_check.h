// RevisionCheck: refuses, before it is proposed, a write that reads a compacted or future revision.
//
// A member of etcd 3.6 that was not asked itself drops the ranges of a transaction, and applies the
// writes that every other member refuses (etcd-io/etcd#18667). So such a transaction must stay out
// of the log. Start the check after a linearizable read, or a lagging member would refuse a
// revision that exists.
//
// Ownership: borrows the store and the leases.
// Thread: ReadsAtRevision from any; RevisionCheck on the raft+apply loop.
#pragma once

#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/txn_path.h"
#include "server/mvcc/lease_book.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

// Whether a range in a branch names a revision. etcd keeps the ranges of nested transactions.
bool ReadsAtRevision(const etcdserverpb::TxnRequest& request);

class RevisionCheck {
 public:
  RevisionCheck(etcdserverpb::TxnRequest request, mvcc::Store& store,
                const mvcc::LeaseBook& leases);

  // Returns true when the transaction may be proposed.
  Result<bool> Step(mvcc::ReadBudget& budget);
  const etcdserverpb::TxnRequest& request() const { return request_; }

 private:
  const etcdserverpb::TxnRequest request_;
  mvcc::Store& store_;
  const mvcc::LeaseBook& leases_;
  const mvcc::ReadPin pin_;
  TxnPath path_;
};

}  // namespace quorate::server::apply
