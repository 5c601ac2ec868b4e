// Reads: serves client reads from the current state.
//
// A caller that needs a linearizable read has waited for it before (node::Node::Read). Results are
// complete encoded response messages, header included.
//
// Ownership: borrows the store.
// Thread: the raft+apply loop.
#pragma once

#include <memory>
#include <string>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/rpc.pb.h"
#include "server/apply/answer.h"
#include "server/mvcc/store.h"

namespace quorate::server::apply {

class Reads {
 public:
  Reads(mvcc::Store& store, const Identity& identity) : store_(store), identity_(identity) {}

  // term: the current term, for the header.
  Result<std::string> Range(const etcdserverpb::RangeRequest& request, Term term) const;
  // A long range: run the task to completion. The body of its result is the whole response, header
  // included.
  Result<std::unique_ptr<mvcc::RangeTask>> StartRange(const etcdserverpb::RangeRequest& request,
                                                      Term term) const;
  // REQUIRES: IsReadOnly(request).
  Result<std::string> Txn(const etcdserverpb::TxnRequest& request, Term term) const;

 private:
  mvcc::Store& store_;
  const Identity identity_;
};

}  // namespace quorate::server::apply
