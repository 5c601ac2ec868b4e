// AuthStore: the users, their roles, and whether authentication is enabled.
//
//   Status status = store.UserAdd(request, batch);  // when its entry is applied, on every member
//   Status allowed = store.CheckAccess(caller, Access::kWrite, KeyRange::FromEtcd(key, ""));
//
// The operations are those of etcd's Auth service, with its order of checks and its errors. Each
// successful change raises the auth revision by one, which invalidates every request that was
// checked earlier. The exceptions are Enable, and granting a role that the user already has. Rows
// use etcd's encoding, so snapshots are interchangeable.
//
// README.md in this directory says which part of the server calls what, and when.
//
// Invariants: an operation that fails changes nothing. Members that apply the same entries have the
//   same rows.
// Ownership: borrows the Tokens and notifies them of every change.
// Thread: the raft+apply loop.
// Source: etcd server/auth/store.go (behaviour).
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

#include "foundation/base/bytes.h"
#include "foundation/base/ids.h"
#include "foundation/base/result.h"
#include "proto/auth.pb.h"
#include "proto/raft_internal.pb.h"
#include "proto/rpc.pb.h"
#include "server/auth/caller.h"
#include "server/auth/permission.h"
#include "server/auth/tokens.h"
#include "server/storage/backend.h"
#include "server/storage/batch.h"

namespace quorate::server::auth {

inline constexpr std::string_view kRoot = "root";  // the superuser and its role
// The name of a user or role is a key in a snapshot, and this is bbolt's key size limit.
inline constexpr std::size_t kNameBytesMax = 32768;

// Login: what is needed to verify a password off the loop.
struct Login {
  std::string hash;
  std::uint64_t revision;  // retry if the revision has changed once the token is issued
};

class AuthStore {
 public:
  explicit AuthStore(Tokens& tokens) : tokens_(tokens) {}

  // Replaces the contents with the rows of a database. If their revision differs, all older tokens
  // are invalidated, and clients log in again. Errors: a row is damaged.
  Status Load(const storage::Reader& store);
  // Writes the revision row, which a database lacks until users or roles are first changed. An etcd
  // member that is sent a snapshot without this row counts from 0 instead of 1, and from then on
  // rejects different requests than the other members.
  void StoreRevision(storage::Batch& batch) const;

  bool enabled() const { return enabled_; }
  std::uint64_t revision() const { return revision_; }

  // Checks for requests; all are ok while authentication is off. `keys` are those that the client
  // asked for: pass its range_end as it came.
  Status CheckAccess(const Caller& caller, Access access, const KeyRange& keys) const;
  // Where the caller's permitted range with this key ends; empty: it has no end. Valid until users
  // or roles change. REQUIRES: CheckAccess allows the key, and CheckRoot fails.
  std::string_view EndOfAccess(const Caller& caller, Access access, std::string_view key) const;
  Status CheckRoot(const Caller& caller) const;           // the caller has the role root
  Status CheckAuthenticated(const Caller& caller) const;  // the request has a user
  // After a read: nothing has changed since the caller was identified.
  Status CheckUnchanged(const Caller& caller) const;
  bool HasRole(std::string_view user, std::string_view role) const;

  // Starts a login. An unknown user gets a hash that no password matches, so that the answer takes
  // as long as for a wrong password. Errors: authentication is off; the user has no password.
  Result<Login> BeginLogin(std::string_view user) const;
  // Applies the entry that follows when the password was right. Returns the token if `awaited`: a
  // client of this member waits for it.
  Result<std::string> Authenticate(const etcdserverpb::InternalAuthenticateRequest& request,
                                   LogIndex index, bool awaited);

  Status Enable(storage::Batch& batch);
  void Disable(storage::Batch& batch);

  Status UserAdd(const etcdserverpb::AuthUserAddRequest& request, storage::Batch& batch);
  Status UserDelete(const etcdserverpb::AuthUserDeleteRequest& request, storage::Batch& batch);
  Status UserChangePassword(const etcdserverpb::AuthUserChangePasswordRequest& request,
                            storage::Batch& batch);
  Status UserGrantRole(const etcdserverpb::AuthUserGrantRoleRequest& request,
                       storage::Batch& batch);
  Status UserRevokeRole(const etcdserverpb::AuthUserRevokeRoleRequest& request,
                        storage::Batch& batch);

  Status RoleAdd(const etcdserverpb::AuthRoleAddRequest& request, storage::Batch& batch);
  Status RoleDelete(const etcdserverpb::AuthRoleDeleteRequest& request, storage::Batch& batch);
  // Granting a range again changes its type only if no other range of the role begins with the same
  // key and was granted before. etcd adds a second permission otherwise, and Quorate and etcd
  // members must agree.
  Status RoleGrantPermission(const etcdserverpb::AuthRoleGrantPermissionRequest& request,
                             storage::Batch& batch);
  Status RoleRevokePermission(const etcdserverpb::AuthRoleRevokePermissionRequest& request,
                              storage::Batch& batch);

  // These return responses without headers.
  etcdserverpb::AuthStatusResponse AuthStatus() const;
  Result<etcdserverpb::AuthUserGetResponse> UserGet(std::string_view user) const;
  Result<etcdserverpb::AuthRoleGetResponse> RoleGet(std::string_view role) const;
  etcdserverpb::AuthUserListResponse UserList() const;
  etcdserverpb::AuthRoleListResponse RoleList() const;

 private:
  using Users = std::map<std::string, authpb::User, std::less<>>;
  using Roles = std::map<std::string, authpb::Role, std::less<>>;

  Status LoadRow(std::string_view key, std::string_view value);
  const Permissions& PermissionsOf(const authpb::User& user) const;
  Result<std::string> HashFrom(std::string_view user, const std::string& password,
                               const std::string& hashed_password) const;
  // Called at the end of every change except Enable.
  void RaiseRevision(storage::Batch& batch);

  Tokens& tokens_;
  bool enabled_ = false;
  std::uint64_t revision_ = 1;
  Users users_;
  Roles roles_;
  // Merged when a user is first checked; dropped by every change.
  mutable std::map<std::string, Permissions, std::less<>> permissions_;
};

}  // namespace quorate::server::auth
