#include "server/auth/auth_store.h"

#include <algorithm>

#include "foundation/base/etcd_errors.h"

namespace quorate::server::auth {
namespace {

using storage::Family;

constexpr std::string_view kEnabled("\1", 1);
constexpr std::string_view kDisabled("\0", 1);
constexpr std::size_t kSettingSize = 29;  // of a hash: "$2a$10$" and the salt
constexpr std::size_t kResultSize = 31;   // the rest of it

Error Damaged(std::string_view key) {
  return Error{Code::kDataLoss, "auth row " + ToHex(key) + " is damaged"};
}

template <typename Message>
bool Parse(std::string_view value, std::string_view name, Message* message) {
  return message->ParseFromArray(value.data(), static_cast<int>(value.size())) &&
         message->name() == name;
}

bool Has(const authpb::User& user, std::string_view role) {
  return std::find(user.roles().begin(), user.roles().end(), role) != user.roles().end();
}

}  // namespace

Status AuthStore::Load(const storage::Reader& store) {
  const std::uint64_t revision_before = revision_;
  enabled_ = false;
  revision_ = 1;
  users_.clear();
  roles_.clear();
  permissions_.clear();
  const auto cursor = store.Scan(Family::kAuth, "", "");
  for (; cursor->Valid(); cursor->Next()) TRY(LoadRow(cursor->key(), cursor->value()));
  TRY(cursor->status());
  // The rows do not show which changes led to them, and each may have invalidated a token.
  if (revision_ != revision_before) {
    std::vector<std::string> names;
    names.reserve(users_.size());
    for (const auto& [name, user] : users_) names.push_back(name);
    tokens_.ResetAll(names, revision_);  // first: no token gets the new revision
  }
  tokens_.SetState(enabled_, revision_);
  return {};
}

Status AuthStore::LoadRow(std::string_view key, std::string_view value) {
  if (key == storage::kAuthEnabled) {
    enabled_ = value == kEnabled;
  } else if (key == storage::kAuthRevision) {
    if (value.size() != sizeof revision_) return Damaged(key);
    revision_ = std::max<std::uint64_t>(ReadBigEndian64(value), 1);
  } else if (key.starts_with(storage::kAuthUserPrefix)) {
    const std::string name(key.substr(storage::kAuthUserPrefix.size()));
    if (!Parse(value, name, &users_[name])) return Damaged(key);
  } else if (key.starts_with(storage::kAuthRolePrefix)) {
    const std::string name(key.substr(storage::kAuthRolePrefix.size()));
    if (!Parse(value, name, &roles_[name])) return Damaged(key);
  }
  return {};
}

void AuthStore::StoreRevision(storage::Batch& batch) const {
  std::string value;
  AppendBigEndian64(value, revision_);
  batch.Put(Family::kAuth, storage::kAuthRevision, value);
}

void AuthStore::RaiseRevision(storage::Batch& batch) {
  ++revision_;
  StoreRevision(batch);
  permissions_.clear();
  tokens_.SetState(enabled_, revision_);
}

Status AuthStore::CheckAccess(const Caller& caller, Access access, const KeyRange& keys) const {
  if (!enabled_) return {};
  TRY(CheckAuthenticated(caller));
  if (caller.revision < revision_) return errors::AuthOldRevision();
  const auto user = users_.find(caller.user);
  if (user == users_.end()) return errors::PermissionDenied();
  if (Has(user->second, kRoot)) return {};
  if (!PermissionsOf(user->second).Allow(access, keys)) return errors::PermissionDenied();
  return {};
}

std::string_view AuthStore::EndOfAccess(const Caller& caller, Access access,
                                        std::string_view key) const {
  return PermissionsOf(users_.at(caller.user)).EndOfRange(access, key);
}

Status AuthStore::CheckRoot(const Caller& caller) const {
  if (!enabled_) return {};
  if (caller.user.empty()) return errors::UserNameEmpty();
  const auto user = users_.find(caller.user);
  if (user == users_.end()) return errors::UserNotFound();
  if (!Has(user->second, kRoot)) return errors::PermissionDenied();
  return {};
}

Status AuthStore::CheckAuthenticated(const Caller& caller) const {
  if (enabled_ && caller.revision == 0) return errors::UserNameEmpty();
  return {};
}

Status AuthStore::CheckUnchanged(const Caller& caller) const {
  if (caller.revision != 0 && caller.revision != revision_) return errors::AuthOldRevision();
  return {};
}

bool AuthStore::HasRole(std::string_view user, std::string_view role) const {
  const auto found = users_.find(user);
  return found != users_.end() && Has(found->second, role);
}

const Permissions& AuthStore::PermissionsOf(const authpb::User& user) const {
  const auto [entry, is_new] = permissions_.try_emplace(user.name());
  if (!is_new) return entry->second;
  for (const std::string& name : user.roles()) {
    const auto role = roles_.find(name);
    if (role == roles_.end()) continue;
    for (const auto& permission : role->second.keypermission()) entry->second.Add(permission);
  }
  return entry->second;
}

Result<Login> AuthStore::BeginLogin(std::string_view user) const {
  if (!enabled_) return errors::AuthNotEnabled();
  const auto found = users_.find(user);
  if (found != users_.end()) {
    if (found->second.options().no_password()) return errors::NoPasswordUser();
    return Login{found->second.password(), revision_};
  }
  // The hash has the cost and the salt of root's password, but no password leads to its result.
  const auto root = users_.find(kRoot);
  std::string hash = root == users_.end() ? "" : root->second.password().substr(0, kSettingSize);
  if (hash.size() != kSettingSize) hash = "$2a$10$" + std::string(22, '.');
  return Login{hash + std::string(kResultSize, '.'), revision_};
}

Result<std::string> AuthStore::Authenticate(
    const etcdserverpb::InternalAuthenticateRequest& request, LogIndex index, bool awaited) {
  if (!enabled_) return errors::AuthNotEnabled();
  const auto user = users_.find(request.name());
  if (user == users_.end() || user->second.options().no_password()) return errors::AuthFailed();
  return tokens_.Assign(request.name(), request.simple_token(), index, awaited);
}

Status AuthStore::Enable(storage::Batch& batch) {
  if (enabled_) return {};
  const auto root = users_.find(kRoot);
  if (root == users_.end()) return errors::RootUserMissing();
  if (!Has(root->second, kRoot)) return errors::RootRoleMissing();
  enabled_ = true;
  batch.Put(Family::kAuth, storage::kAuthEnabled, kEnabled);
  tokens_.SetState(enabled_, revision_);
  return {};
}

void AuthStore::Disable(storage::Batch& batch) {
  if (!enabled_) return;
  enabled_ = false;
  batch.Put(Family::kAuth, storage::kAuthEnabled, kDisabled);
  RaiseRevision(batch);
}

etcdserverpb::AuthStatusResponse AuthStore::AuthStatus() const {
  etcdserverpb::AuthStatusResponse response;
  response.set_enabled(enabled_);
  response.set_authrevision(revision_);
  return response;
}

Result<etcdserverpb::AuthUserGetResponse> AuthStore::UserGet(std::string_view user) const {
  const auto found = users_.find(user);
  if (found == users_.end()) return errors::UserNotFound();
  etcdserverpb::AuthUserGetResponse response;
  *response.mutable_roles() = found->second.roles();
  return response;
}

Result<etcdserverpb::AuthRoleGetResponse> AuthStore::RoleGet(std::string_view role) const {
  const auto found = roles_.find(role);
  if (found == roles_.end()) return errors::RoleNotFound();
  etcdserverpb::AuthRoleGetResponse response;
  if (role == kRoot) {  // its permissions are implicit, not stored
    authpb::Permission* everything = response.add_perm();
    everything->set_permtype(authpb::Permission::READWRITE);
    everything->set_range_end(std::string(1, '\0'));
  } else {
    *response.mutable_perm() = found->second.keypermission();
  }
  return response;
}

etcdserverpb::AuthUserListResponse AuthStore::UserList() const {
  etcdserverpb::AuthUserListResponse response;
  for (const auto& [name, user] : users_) response.add_users(name);
  return response;
}

etcdserverpb::AuthRoleListResponse AuthStore::RoleList() const {
  etcdserverpb::AuthRoleListResponse response;
  for (const auto& [name, role] : roles_) response.add_roles(name);
  return response;
}

}  // namespace quorate::server::auth
