#include "server/auth/request_check.h"

#include "foundation/base/bytes.h"

namespace quorate::server::auth {
namespace {

using etcdserverpb::InternalRaftRequest;
using etcdserverpb::RequestOp;

PutFacts FactsOf(const etcdserverpb::PutRequest& put) {
  return {.key = put.key(), .lease = LeaseId{put.lease()}, .prev_kv = put.prev_kv()};
}

// The checks of one request, for one caller.
class Check {
 public:
  Check(const AuthStore& auth_store, const Caller& caller, const LeaseKeys& lease_keys)
      : auth_store_(auth_store), caller_(caller), lease_keys_(lease_keys) {}

  // For Range, DeleteRange, Compare and Put alike.
  template <typename Request>
  Status Keys(Access access, const Request& request) const {
    return auth_store_.CheckAccess(caller_, access,
                                   KeyRange::FromEtcd(request.key(), request.range_end()));
  }

  Status Put(const PutFacts& put) const {
    const KeyRange key = KeyRange::FromEtcd(put.key, "");
    TRY(auth_store_.CheckAccess(caller_, Access::kWrite, key));
    // Once this key is attached, revoking the lease would also delete its other keys, so the caller
    // needs permission for those.
    TRY(Lease(Access::kWrite, put.lease));
    if (put.prev_kv) TRY(auth_store_.CheckAccess(caller_, Access::kRead, key));
    return {};
  }

  Status DeleteRange(const etcdserverpb::DeleteRangeRequest& request) const {
    TRY(Keys(Access::kWrite, request));
    if (request.prev_kv()) TRY(Keys(Access::kRead, request));
    return {};
  }

  Status Txn(const etcdserverpb::TxnRequest& request) const {
    for (const auto& compare : request.compare()) TRY(Keys(Access::kRead, compare));
    for (const auto* branch : {&request.success(), &request.failure()}) {
      for (const RequestOp& operation : *branch) TRY(Operation(operation));
    }
    return {};
  }

  // Looks at one key of the lease in each permitted range, and skips the others in that range.
  Status Lease(Access access, LeaseId lease) const {
    if (auth_store_.CheckRoot(caller_).ok()) return {};
    std::string_view from;
    while (const std::optional<std::string_view> key = lease_keys_(lease, from)) {
      TRY(auth_store_.CheckAccess(caller_, access, KeyRange::FromEtcd(*key, "")));
      from = auth_store_.EndOfAccess(caller_, access, *key);
      if (from.empty()) break;
    }
    return {};
  }

 private:
  Status Operation(const RequestOp& operation) const {
    switch (operation.request_case()) {
      case RequestOp::kRequestRange:
        return Keys(Access::kRead, operation.request_range());
      case RequestOp::kRequestPut:
        return Put(FactsOf(operation.request_put()));
      case RequestOp::kRequestDeleteRange:
        return DeleteRange(operation.request_delete_range());
      case RequestOp::kRequestTxn:
        return Txn(operation.request_txn());
      case RequestOp::REQUEST_NOT_SET:
        break;
    }
    return {};
  }

  const AuthStore& auth_store_;
  const Caller& caller_;
  const LeaseKeys& lease_keys_;
};

bool NeedsRoot(const InternalRaftRequest& request) {
  return request.has_auth_enable() || request.has_auth_disable() || request.has_auth_status() ||
         request.has_auth_user_add() || request.has_auth_user_delete() ||
         request.has_auth_user_change_password() || request.has_auth_user_grant_role() ||
         request.has_auth_user_revoke_role() || request.has_auth_user_list() ||
         request.has_auth_role_add() || request.has_auth_role_delete() ||
         request.has_auth_role_grant_permission() || request.has_auth_role_revoke_permission() ||
         request.has_auth_role_list();
}

}  // namespace

Caller CallerOf(const InternalRaftRequest& request) {
  return {request.header().username(), request.header().auth_revision()};
}

Status CheckEntry(const AuthStore& auth_store, const Caller& caller,
                  const InternalRaftRequest& request, const LeaseKeys& lease_keys) {
  if (!auth_store.enabled()) return {};
  if (NeedsRoot(request)) return auth_store.CheckRoot(caller);
  const Check check(auth_store, caller, lease_keys);
  if (request.has_put()) return check.Put(FactsOf(request.put()));
  if (request.has_range()) return check.Keys(Access::kRead, request.range());
  if (request.has_delete_range()) return check.DeleteRange(request.delete_range());
  if (request.has_txn()) return check.Txn(request.txn());
  if (request.has_lease_revoke()) {
    return check.Lease(Access::kWrite, LeaseId{request.lease_revoke().id()});
  }
  // All users may ask about themselves and about the roles that they have.
  if (request.has_auth_user_get() && request.auth_user_get().name() != caller.user) {
    return auth_store.CheckRoot(caller);
  }
  if (request.has_auth_role_get() &&
      !auth_store.HasRole(caller.user, request.auth_role_get().role())) {
    return auth_store.CheckRoot(caller);
  }
  return {};
}

Status CheckPut(const AuthStore& auth_store, const Caller& caller, const PutFacts& put,
                const LeaseKeys& lease_keys) {
  return Check(auth_store, caller, lease_keys).Put(put);
}

Status CheckTxn(const AuthStore& auth_store, const Caller& caller,
                const etcdserverpb::TxnRequest& request, const LeaseKeys& lease_keys) {
  return Check(auth_store, caller, lease_keys).Txn(request);
}

Status CheckLease(const AuthStore& auth_store, const Caller& caller, Access access, LeaseId lease,
                  const LeaseKeys& lease_keys) {
  return Check(auth_store, caller, lease_keys).Lease(access, lease);
}

}  // namespace quorate::server::auth
