#include "operator/access/accounts.h"

#include <algorithm>
#include <map>
#include <utility>

#include "foundation/base/etcd_errors.h"
#include "foundation/etcdclient/key_range.h"
#include "proto/rpc.pb.h"

namespace quorate::op::access {
namespace {

using authpb::Permission;
using etcdclient::kZeroKey;
using etcdclient::PrefixEnd;
using etcdserverpb::AuthUserAddRequest;

// The codes of some errors differ between etcd versions, but the messages do not.
bool Is(const Error& error, const Error& known) {
  return error.message == known.message;
}

std::pair<std::string, std::string> RangeOf(const api::PermissionSpec& spec) {
  if (spec.key) return {*spec.key, ""};
  if (spec.range) return {spec.range->begin, spec.range->end.empty() ? kZeroKey : spec.range->end};
  const std::string prefix = spec.prefix.value_or("");
  return {prefix.empty() ? kZeroKey : prefix, PrefixEnd(prefix)};
}

authpb::Permission_Type TypeOf(api::PermissionType type) {
  switch (type) {
    case api::PermissionType::kRead:
      return Permission::READ;
    case api::PermissionType::kWrite:
      return Permission::WRITE;
    case api::PermissionType::kReadWrite:
      return Permission::READWRITE;
  }
  return Permission::READ;
}

bool IsSameRange(const Permission& a, const Permission& b) {
  return a.key() == b.key() && a.range_end() == b.range_end();
}

bool Has(const std::vector<std::string>& list, const std::string& one) {
  return std::ranges::find(list, one) != list.end();
}

}  // namespace

Permissions PermissionsOf(const api::RoleSpec& role) {
  std::map<std::pair<std::string, std::string>, authpb::Permission_Type> types;
  for (const api::PermissionSpec& spec : role.permissions) {
    const auto type = TypeOf(spec.type);
    const auto [found, is_new] = types.emplace(RangeOf(spec), type);
    if (!is_new && found->second != type) found->second = Permission::READWRITE;
  }
  Permissions out;
  for (const auto& [range, type] : types) {
    Permission& permission = out.emplace_back();
    permission.set_key(range.first);
    permission.set_range_end(range.second);
    permission.set_permtype(type);
  }
  return out;
}

Result<bool> Accounts::IsAuthEnabled() {
  const auto status = etcd_.Call<etcdserverpb::AuthStatusResponse>(
      etcdclient::kAuthStatus, etcdserverpb::AuthStatusRequest());
  if (!status.ok()) return Annotate(status.error(), "get the authentication status");
  return status->enabled();
}

// The auth revision counts changes to users and roles. Enabling authentication does not raise it.
Result<std::string> Accounts::Version() {
  const auto status = TRY(etcd_.Call<etcdserverpb::AuthStatusResponse>(
      etcdclient::kAuthStatus, etcdserverpb::AuthStatusRequest()));
  return std::string(status.enabled() ? "on " : "off ") + std::to_string(status.authrevision());
}

Status Accounts::SetAuthEnabled(bool on) {
  if (on) {
    TRY(etcd_.Call<etcdserverpb::AuthEnableResponse>(etcdclient::kAuthEnable,
                                                     etcdserverpb::AuthEnableRequest()));
  } else {
    TRY(etcd_.Call<etcdserverpb::AuthDisableResponse>(etcdclient::kAuthDisable,
                                                      etcdserverpb::AuthDisableRequest()));
  }
  return {};
}

Result<std::vector<std::string>> Accounts::List(AccountKind kind) {
  if (kind == AccountKind::kUser) {
    const auto all = TRY(etcd_.Call<etcdserverpb::AuthUserListResponse>(
        etcdclient::kUserList, etcdserverpb::AuthUserListRequest()));
    return std::vector<std::string>(all.users().begin(), all.users().end());
  }
  const auto all = TRY(etcd_.Call<etcdserverpb::AuthRoleListResponse>(
      etcdclient::kRoleList, etcdserverpb::AuthRoleListRequest()));
  return std::vector<std::string>(all.roles().begin(), all.roles().end());
}

Status Accounts::EnsureRole(const std::string& name, const Permissions& permissions) {
  etcdserverpb::AuthRoleGetRequest get;
  get.set_role(name);
  const auto role = etcd_.Call<etcdserverpb::AuthRoleGetResponse>(etcdclient::kRoleGet, get);
  if (role.ok())
    return SetPermissions(name, {role->perm().begin(), role->perm().end()}, permissions);
  if (!Is(role.error(), errors::RoleNotFound())) return Annotate(role.error(), "read the role");
  etcdserverpb::AuthRoleAddRequest request;
  request.set_name(name);
  TRY(etcd_.Call<etcdserverpb::AuthRoleAddResponse>(etcdclient::kRoleAdd, request));
  return SetPermissions(name, {}, permissions);
}

// Grants come before revocations, so that clients never briefly lose access that they should keep.
Status Accounts::SetPermissions(const std::string& role, const Permissions& have,
                                const Permissions& want) {
  for (const Permission& one : want) {
    const auto is_same = [&](const Permission& other) { return IsSameRange(one, other); };
    const auto found = std::ranges::find_if(have, is_same);
    const auto count = std::ranges::count_if(have, is_same);
    if (count == 1 && found->permtype() == one.permtype()) continue;
    // etcd replaces the type only if no other range of the role begins with this key. Otherwise it
    // adds a second permission for the same range.
    const bool replaces = std::ranges::count(have, one.key(), &Permission::key) == 1;
    if (count > 0 && !replaces) TRY(Revoke(role, one));
    TRY(Grant(role, one));
  }
  for (std::size_t i = 0; i < have.size(); ++i) {
    const auto is_same = [&](const Permission& other) { return IsSameRange(have[i], other); };
    const auto end = have.begin() + static_cast<std::ptrdiff_t>(i);
    const bool is_done = std::any_of(have.begin(), end, is_same);
    if (!is_done && std::ranges::none_of(want, is_same)) TRY(Revoke(role, have[i]));
  }
  return {};
}

Status Accounts::Grant(const std::string& role, const Permission& permission) {
  etcdserverpb::AuthRoleGrantPermissionRequest request;
  request.set_name(role);
  *request.mutable_perm() = permission;
  TRY(etcd_.Call<etcdserverpb::AuthRoleGrantPermissionResponse>(etcdclient::kRoleGrantPermission,
                                                                request));
  return {};
}

Status Accounts::Revoke(const std::string& role, const Permission& permission) {
  etcdserverpb::AuthRoleRevokePermissionRequest request;
  request.set_role(role);
  request.set_key(permission.key());
  request.set_range_end(permission.range_end());
  TRY(etcd_.Call<etcdserverpb::AuthRoleRevokePermissionResponse>(etcdclient::kRoleRevokePermission,
                                                                 request));
  return {};
}

Status Accounts::RemoveRole(const std::string& name) {
  etcdserverpb::AuthRoleDeleteRequest request;
  request.set_role(name);
  const auto gone =
      etcd_.Call<etcdserverpb::AuthRoleDeleteResponse>(etcdclient::kRoleDelete, request);
  if (gone.ok() || Is(gone.error(), errors::RoleNotFound())) return {};
  return gone.error();
}

Result<std::vector<std::string>> Accounts::EnsureUser(const Account& account,
                                                      bool verify_password) {
  etcdserverpb::AuthUserGetRequest get;
  get.set_name(account.name);
  const auto user = etcd_.Call<etcdserverpb::AuthUserGetResponse>(etcdclient::kUserGet, get);
  if (!user.ok() && !Is(user.error(), errors::UserNotFound())) {
    return Annotate(user.error(), "read the user");
  }
  std::vector<std::string> have;
  if (user.ok()) have.assign(user->roles().begin(), user->roles().end());
  const bool is_new = !user.ok() || (verify_password && TRY(SetCredential(account)));
  if (is_new) {
    TRY(Add(account));
    have.clear();
  }
  std::vector<std::string> missing;
  for (const std::string& role : account.roles) {
    if (Has(have, role)) continue;
    etcdserverpb::AuthUserGrantRoleRequest request;
    request.set_user(account.name);
    request.set_role(role);
    const auto granted =
        etcd_.Call<etcdserverpb::AuthUserGrantRoleResponse>(etcdclient::kUserGrantRole, request);
    if (granted.ok()) continue;
    if (!Is(granted.error(), errors::RoleNotFound())) return granted.error();
    missing.push_back(role);
  }
  for (const std::string& role : have) {
    if (Has(account.roles, role)) continue;
    etcdserverpb::AuthUserRevokeRoleRequest request;
    request.set_name(account.name);
    request.set_role(role);
    TRY(etcd_.Call<etcdserverpb::AuthUserRevokeRoleResponse>(etcdclient::kUserRevokeRole, request));
  }
  return missing;
}

// While authentication is off, etcd cannot verify a password. No client needs the user then, so it
// is recreated.
Result<Accounts::Credential> Accounts::TryCredential(const Account& account) {
  etcdserverpb::AuthenticateRequest request;
  request.set_name(account.name);
  request.set_password(account.password.value_or("none"));
  const auto login =
      etcd_.Call<etcdserverpb::AuthenticateResponse>(etcdclient::kAuthenticate, request);
  const bool wants_password = account.password.has_value();
  if (login.ok()) return wants_password ? Credential::kRight : Credential::kOtherKind;
  if (Is(login.error(), errors::NoPasswordUser())) {
    return wants_password ? Credential::kOtherKind : Credential::kRight;
  }
  if (Is(login.error(), errors::AuthFailed())) {
    return wants_password ? Credential::kWrong : Credential::kOtherKind;
  }
  if (Is(login.error(), errors::AuthNotEnabled())) return Credential::kOtherKind;
  return Annotate(login.error(), "verify the password");
}

Result<bool> Accounts::SetCredential(const Account& account) {
  const Credential credential = TRY(TryCredential(account));
  if (credential == Credential::kRight) return false;
  if (credential == Credential::kWrong) {
    etcdserverpb::AuthUserChangePasswordRequest request;
    request.set_name(account.name);
    request.set_password(*account.password);
    TRY(etcd_.Call<etcdserverpb::AuthUserChangePasswordResponse>(etcdclient::kUserChangePassword,
                                                                 request));
    return false;
  }
  // etcd can neither add a password to a user without one nor remove one.
  const Status gone = RemoveUser(account.name);
  // etcd does not delete root while authentication is on. The operator is root by its certificate.
  if (!gone.ok() && Is(gone.error(), errors::InvalidAuthManagement())) return false;
  TRY(gone);
  return true;
}

Status Accounts::Add(const Account& account) {
  AuthUserAddRequest request;
  request.set_name(account.name);
  request.set_password(account.password.value_or(""));
  request.mutable_options()->set_no_password(!account.password);
  TRY(etcd_.Call<etcdserverpb::AuthUserAddResponse>(etcdclient::kUserAdd, request));
  return {};
}

Status Accounts::RemoveUser(const std::string& name) {
  etcdserverpb::AuthUserDeleteRequest request;
  request.set_name(name);
  const auto gone =
      etcd_.Call<etcdserverpb::AuthUserDeleteResponse>(etcdclient::kUserDelete, request);
  if (gone.ok() || Is(gone.error(), errors::UserNotFound())) return {};
  return gone.error();
}

}  // namespace quorate::op::access
