// State: the parts of a member that committed requests read and change.
//
// Ownership: borrows the batch, the store, the leases and the members; owns the rest.
// Thread: the raft+apply loop, except where the headers of the parts allow others.
#pragma once

#include <string>

#include "apply/alarms.h"
#include "apply/compaction_hashes.h"
#include "apply/quota.h"
#include "auth/book.h"
#include "base/result.h"
#include "lease/lessor.h"
#include "membership/cluster.h"
#include "mvcc/store.h"
#include "storage/batch.h"

namespace quorate::apply {

struct State {
  storage::Batch& batch;  // the turn's, shared with the store
  mvcc::Store& store;
  lease::Lessor& lessor;
  membership::Cluster& cluster;
  Quota quota;
  CompactionHashes compaction_hashes;
  auth::Book book;
  std::size_t write_response_bytes_max;  // see response_budget.h
  Alarms alarms = {};
  // Not ok: this state can no longer be trusted, so the process must stop.
  Status fatal = {};

  // Sets `fatal`, and returns the error for the client.
  Error Fail(Error error);
};

// The error for an entry that this version cannot apply as other members do. To go on would serve
// wrong data, so it belongs into State::Fail.
Error Unsupported(const std::string& what);

}  // namespace quorate::apply
