// RequestCheck: whether a caller may make a request, with everything that is inside it.
//
//   Status allowed = CheckEntry(auth_store, CallerOf(request), request, lease_keys);
//
// Every member calls CheckEntry when it applies an entry, so permissions that have changed since
// the proposal count. The other functions serve requests that do not go through the log: reads, and
// the renewal of leases. A transaction needs the permission for each comparison and each operation
// of both branches, at any depth, whatever it will execute.
//
// Errors: etcd's texts and codes.
// Thread: the raft+apply loop.
// Source: etcd server/etcdserver/apply/auth.go.
#pragma once

#include <functional>
#include <optional>
#include <string_view>

#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/raft_internal.pb.h"
#include "proto/rpc.pb.h"
#include "server/auth/auth_store.h"
#include "server/auth/caller.h"
#include "server/auth/permission.h"

namespace quorate::server::auth {

// Returns the first key of a lease at or after some key; nullopt when there is none, or no such
// lease.
using LeaseKeys = std::function<std::optional<std::string_view>(LeaseId, std::string_view from)>;

// The caller in the header of an entry.
Caller CallerOf(const etcdserverpb::InternalRaftRequest& request);

Status CheckEntry(const AuthStore& auth_store, const Caller& caller,
                  const etcdserverpb::InternalRaftRequest& request, const LeaseKeys& lease_keys);

// For a put whose entry was read without a message object.
struct PutFacts {
  std::string_view key;
  LeaseId lease;
  bool prev_kv = false;
};
Status CheckPut(const AuthStore& auth_store, const Caller& caller, const PutFacts& put,
                const LeaseKeys& lease_keys);

// For a transaction that is a read, or whose entry was read without an InternalRaftRequest.
Status CheckTxn(const AuthStore& auth_store, const Caller& caller,
                const etcdserverpb::TxnRequest& request, const LeaseKeys& lease_keys);

// Whether the caller may read or write every key attached to the lease. Renewing a lease or ending
// it is writing; asking for its keys is reading.
Status CheckLease(const AuthStore& auth_store, const Caller& caller, Access access, LeaseId lease,
                  const LeaseKeys& lease_keys);

}  // namespace quorate::server::auth
