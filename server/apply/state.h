// State: the parts of a member that committed requests read and change.
//
// Ownership: borrows the batch, the store, the leases and the members; owns the rest.
// Thread: the raft+apply loop, except where the headers of the parts allow others.
#pragma once

#include <string>

#include "foundation/base/result.h"
#include "server/apply/alarms.h"
#include "server/apply/quota.h"
#include "server/auth/auth_store.h"
#include "server/lease/lessor.h"
#include "server/membership/cluster.h"
#include "server/mvcc/store.h"
#include "server/storage/batch.h"

namespace quorate::server::apply {

struct State {
  storage::Batch& batch;  // the current turn's batch, shared with the store
  mvcc::Store& store;
  lease::Lessor& lessor;
  membership::Cluster& cluster;
  Quota quota;
  auth::AuthStore auth_store;
  std::size_t write_response_bytes_max;  // see write_response.h
  Alarms alarms = {};
  // Not ok: this state can no longer be trusted, so the process must stop.
  Status fatal = {};

  // Sets `fatal`, and returns the error for the client.
  Error Fail(Error error);
};

// The error for an entry that this version cannot apply as other members do. Continuing would serve
// wrong data, so pass it to State::Fail.
Error Unsupported(const std::string& what);

}  // namespace quorate::server::apply
