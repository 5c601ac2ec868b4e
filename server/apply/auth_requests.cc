#include "server/apply/auth_requests.h"

#include <string>
#include <utility>

#include "foundation/base/fields.h"

namespace quorate::server::apply {
namespace {

Status Change(const Request& request, State& state) {
  const etcdserverpb::InternalRaftRequest& message = *request.message;
  switch (request.field) {
    case RequestField::kAuthEnable:
      return state.auth_store.Enable(state.batch);
    case RequestField::kAuthDisable:
      state.auth_store.Disable(state.batch);
      return {};
    case RequestField::kAuthUserAdd:
      return state.auth_store.UserAdd(message.auth_user_add(), state.batch);
    case RequestField::kAuthUserDelete:
      return state.auth_store.UserDelete(message.auth_user_delete(), state.batch);
    case RequestField::kAuthUserChangePassword:
      return state.auth_store.UserChangePassword(message.auth_user_change_password(), state.batch);
    case RequestField::kAuthUserGrantRole:
      return state.auth_store.UserGrantRole(message.auth_user_grant_role(), state.batch);
    case RequestField::kAuthUserRevokeRole:
      return state.auth_store.UserRevokeRole(message.auth_user_revoke_role(), state.batch);
    case RequestField::kAuthRoleAdd:
      return state.auth_store.RoleAdd(message.auth_role_add(), state.batch);
    case RequestField::kAuthRoleDelete:
      return state.auth_store.RoleDelete(message.auth_role_delete(), state.batch);
    case RequestField::kAuthRoleGrantPermission:
      return state.auth_store.RoleGrantPermission(message.auth_role_grant_permission(),
                                                  state.batch);
    case RequestField::kAuthRoleRevokePermission:
      return state.auth_store.RoleRevokePermission(message.auth_role_revoke_permission(),
                                                   state.batch);
    default:
      return state.Fail(Unsupported("an unknown request for authentication"));
  }
}

// The response without its header.
Result<std::string> BodyOf(const Request& request, State& state) {
  const etcdserverpb::InternalRaftRequest& message = *request.message;
  switch (request.field) {
    case RequestField::kAuthenticate: {
      const std::string token = TRY(
          state.auth_store.Authenticate(message.authenticate(), request.index, request.awaited));
      std::string body;
      fields::AppendText(body, 2, token);
      return body;
    }
    case RequestField::kAuthStatus:
      return state.auth_store.AuthStatus().SerializeAsString();
    case RequestField::kAuthUserGet:
      return TRY(state.auth_store.UserGet(message.auth_user_get().name())).SerializeAsString();
    case RequestField::kAuthUserList:
      return state.auth_store.UserList().SerializeAsString();
    case RequestField::kAuthRoleGet:
      return TRY(state.auth_store.RoleGet(message.auth_role_get().role())).SerializeAsString();
    case RequestField::kAuthRoleList:
      return state.auth_store.RoleList().SerializeAsString();
    default:
      TRY(Change(request, state));
      return std::string();
  }
}

}  // namespace

Status CheckCaller(const Request& request, const State& state) {
  if (!state.auth_store.enabled()) return {};
  const auth::Caller caller{std::string(request.header.user), request.header.auth_revision};
  const auth::LeaseKeys lease_keys = KeysOfLeases(state.lessor);
  if (request.field == RequestField::kPut) {
    const auth::PutFacts put{
        .key = request.put.key, .lease = request.put.lease, .prev_kv = request.put.prev_kv};
    return auth::CheckPut(state.auth_store, caller, put, lease_keys);
  }
  if (request.txn) return auth::CheckTxn(state.auth_store, caller, *request.txn, lease_keys);
  return auth::CheckEntry(state.auth_store, caller, *request.message, lease_keys);
}

Result<Reply> ApplyAuthRequest(const Request& request, State& state) {
  std::string body = TRY(BodyOf(request, state));
  return Reply{.revision = state.store.revision(), .body = std::move(body)};
}

auth::LeaseKeys KeysOfLeases(const lease::Lessor& lessor) {
  return
      [&lessor](LeaseId lease, std::string_view from) { return lessor.FirstKeyFrom(lease, from); };
}

}  // namespace quorate::server::apply
