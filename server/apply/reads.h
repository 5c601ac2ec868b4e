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
#include "server/mvcc/store.h"

namespace quorate::server::apply {

class Reads {
 public:
  Reads(mvcc::Store& store, const Identity& identity) : store_(store), identity_(identity) {}

  // See mvcc::Store::TryGet.
  std::optional<std::string> TryGet(const etcdserverpb::RangeRequest& request, Term term) const;
  // term: the current term, for the header.
  Result<std::unique_ptr<ResponseTask>> StartRange(const etcdserverpb::RangeRequest& request,
                                                   Term term) const;
  // The compares and the ranges see the store as it is now, even if a compaction passes that
  // revision meanwhile. REQUIRES: IsReadOnly(request).
  std::unique_ptr<ResponseTask> StartTxn(etcdserverpb::TxnRequest request, Term term) const;

 private:
  mvcc::Store& store_;
  const Identity identity_;
};

}  // namespace quorate::server::apply
