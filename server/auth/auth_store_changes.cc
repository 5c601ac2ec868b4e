// The operations of AuthStore that change users and roles.
#include <algorithm>
#include <cstring>
#include <utility>

#include "foundation/base/base64.h"
#include "foundation/base/digest.h"
#include "foundation/base/etcd_errors.h"
#include "server/auth/auth_store.h"
#include "server/auth/password.h"

namespace quorate::server::auth {
namespace {

using storage::Family;

std::string UserKey(std::string_view name) {
  return std::string(storage::kAuthUserPrefix).append(name);
}

std::string RoleKey(std::string_view name) {
  return std::string(storage::kAuthRolePrefix).append(name);
}

void StoreUser(const authpb::User& user, storage::Batch& batch) {
  batch.Put(Family::kAuth, UserKey(user.name()), user.SerializeAsString());
}

void StoreRole(const authpb::Role& role, storage::Batch& batch) {
  batch.Put(Family::kAuth, RoleKey(role.name()), role.SerializeAsString());
}

// Returns whether the user had the role.
bool TakeRole(authpb::User& user, std::string_view role) {
  auto* roles = user.mutable_roles();
  const auto kept = std::remove(roles->begin(), roles->end(), role);
  if (kept == roles->end()) return false;
  roles->erase(kept, roles->end());
  return true;
}

}  // namespace

// The entry holds the hash; HashPasswordOf put it there on the member that proposed it. Members
// before etcd 3.5 proposed the password itself. Then every member must compute the same hash, so
// the salt comes from what they all know and is used only once.
Result<std::string> AuthStore::HashFrom(std::string_view user, const std::string& password,
                                        const std::string& hashed_password) const {
  if (!password.empty() && hashed_password.empty()) {
    const std::string once = Sha256::Of(std::string(user) + '/' + std::to_string(revision_));
    Salt salt;
    std::memcpy(salt.data(), once.data(), salt.size());
    auto hash = HashPassword(password, kBcryptCostDefault, salt);
    if (!hash.ok()) return errors::NoPasswordUser();
    return hash;
  }
  auto hash = DecodeBase64(hashed_password, Base64::kStandard);
  if (!hash) return errors::NoPasswordUser();
  return std::move(*hash);
}

Status AuthStore::UserAdd(const etcdserverpb::AuthUserAddRequest& request, storage::Batch& batch) {
  const std::string& name = request.name();
  if (name.empty()) return errors::UserNameEmpty();
  if (users_.contains(name)) return errors::UserExists();
  authpb::User user;
  user.set_name(name);
  *user.mutable_options() = request.options();  // stored even when empty, as in etcd
  if (!request.options().no_password()) {
    user.set_password(TRY(HashFrom(name, request.password(), request.hashedpassword())));
  }
  StoreUser(user, batch);
  users_.emplace(name, std::move(user));
  tokens_.AddUser(name);
  RaiseRevision(batch);
  return {};
}

Status AuthStore::UserDelete(const etcdserverpb::AuthUserDeleteRequest& request,
                             storage::Batch& batch) {
  if (enabled_ && request.name() == kRoot) return errors::InvalidAuthManagement();
  if (users_.erase(request.name()) == 0) return errors::UserNotFound();
  batch.Delete(Family::kAuth, UserKey(request.name()));
  tokens_.RemoveUser(request.name());
  RaiseRevision(batch);
  return {};
}

Status AuthStore::UserChangePassword(const etcdserverpb::AuthUserChangePasswordRequest& request,
                                     storage::Batch& batch) {
  const auto user = users_.find(request.name());
  if (user == users_.end()) return errors::UserNotFound();
  std::string hash;
  if (!user->second.options().no_password()) {
    hash = TRY(HashFrom(request.name(), request.password(), request.hashedpassword()));
  }
  user->second.set_password(hash);
  StoreUser(user->second, batch);
  tokens_.ResetUser(request.name());
  RaiseRevision(batch);
  return {};
}

Status AuthStore::UserGrantRole(const etcdserverpb::AuthUserGrantRoleRequest& request,
                                storage::Batch& batch) {
  const auto user = users_.find(request.user());
  if (user == users_.end()) return errors::UserNotFound();
  if (request.role() != kRoot && !roles_.contains(request.role())) return errors::RoleNotFound();
  if (HasRole(request.user(), request.role())) return {};
  user->second.add_roles(request.role());
  auto* roles = user->second.mutable_roles();
  std::sort(roles->begin(), roles->end());
  StoreUser(user->second, batch);
  RaiseRevision(batch);
  return {};
}

Status AuthStore::UserRevokeRole(const etcdserverpb::AuthUserRevokeRoleRequest& request,
                                 storage::Batch& batch) {
  if (enabled_ && request.name() == kRoot && request.role() == kRoot) {
    return errors::InvalidAuthManagement();
  }
  const auto user = users_.find(request.name());
  if (user == users_.end()) return errors::UserNotFound();
  if (!TakeRole(user->second, request.role())) return errors::RoleNotGranted();
  StoreUser(user->second, batch);
  RaiseRevision(batch);
  return {};
}

Status AuthStore::RoleAdd(const etcdserverpb::AuthRoleAddRequest& request, storage::Batch& batch) {
  if (request.name().empty()) return errors::RoleNameEmpty();
  if (roles_.contains(request.name())) return errors::RoleExists();
  authpb::Role role;
  role.set_name(request.name());
  StoreRole(role, batch);
  roles_.emplace(request.name(), std::move(role));
  RaiseRevision(batch);
  return {};
}

Status AuthStore::RoleDelete(const etcdserverpb::AuthRoleDeleteRequest& request,
                             storage::Batch& batch) {
  if (enabled_ && request.role() == kRoot) return errors::InvalidAuthManagement();
  if (roles_.erase(request.role()) == 0) return errors::RoleNotFound();
  batch.Delete(Family::kAuth, RoleKey(request.role()));
  for (auto& [name, user] : users_) {
    if (TakeRole(user, request.role())) StoreUser(user, batch);
  }
  RaiseRevision(batch);
  return {};
}

Status AuthStore::RoleGrantPermission(const etcdserverpb::AuthRoleGrantPermissionRequest& request,
                                      storage::Batch& batch) {
  if (!request.has_perm()) return errors::PermissionNotGiven();
  const authpb::Permission& given = request.perm();
  if (!IsGrantable(given.key(), given.range_end())) return errors::InvalidAuthManagement();
  const auto role = roles_.find(request.name());
  if (role == roles_.end()) return errors::RoleNotFound();
  auto* permissions = role->second.mutable_keypermission();
  const auto first = std::find_if(permissions->begin(), permissions->end(),
                                  [&](const auto& each) { return each.key() >= given.key(); });
  if (first != permissions->end() && first->key() == given.key() &&
      first->range_end() == given.range_end()) {
    first->set_permtype(given.permtype());
  } else {
    *permissions->Add() = given;
    for (int i = permissions->size() - 1; i > 0; --i) {  // ordered by key; equal ones as granted
      if (permissions->Get(i - 1).key() <= given.key()) break;
      permissions->SwapElements(i - 1, i);
    }
  }
  StoreRole(role->second, batch);
  RaiseRevision(batch);
  return {};
}

Status AuthStore::RoleRevokePermission(const etcdserverpb::AuthRoleRevokePermissionRequest& request,
                                       storage::Batch& batch) {
  const auto role = roles_.find(request.role());
  if (role == roles_.end()) return errors::RoleNotFound();
  auto* permissions = role->second.mutable_keypermission();
  const auto kept = std::remove_if(permissions->begin(), permissions->end(), [&](const auto& each) {
    return each.key() == request.key() && each.range_end() == request.range_end();
  });
  if (kept == permissions->end()) return errors::PermissionNotGranted();
  permissions->erase(kept, permissions->end());
  StoreRole(role->second, batch);
  RaiseRevision(batch);
  return {};
}

}  // namespace quorate::server::auth
