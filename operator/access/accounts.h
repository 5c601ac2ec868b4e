// Accounts: reconciles the users, roles and authentication setting of one cluster.
//
//   access::Accounts accounts(*client);  // authenticated as root
//   TRY(accounts.EnsureRole("app", access::PermissionsOf(role.spec)));
//   TRY(accounts.EnsureUser({.name = "app", .roles = {"app"}, .password = p}, true));
//
// Each function reads first, and writes only what differs. It can be interrupted at any point and
// retried.
//
// Ownership: borrows the client.
// Errors: those of etcd. None contains a password.
// Thread: one thread at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "operator/api/etcd_auth.h"
#include "proto/auth.pb.h"

namespace quorate::op::access {

// The name of the superuser and of its role. The operator's certificates have this common name.
inline constexpr const char* kRoot = "root";

using Permissions = std::vector<authpb::Permission>;

// Returns the permissions in etcd's form: sorted, with one per range. Types of equal ranges are
// merged.
Permissions PermissionsOf(const api::RoleSpec& role);

enum class AccountKind : std::uint8_t { kUser, kRole };

struct Account {
  std::string name;
  std::vector<std::string> roles;
  std::optional<std::string> password;  // nullopt: certificate authentication only
};

class Accounts {
 public:
  explicit Accounts(etcdclient::Client& etcd) : etcd_(etcd) {}

  //
  Result<bool> IsAuthEnabled();
  // A string that changes with every change to users, roles or authentication, whoever makes it.
  Result<std::string> Version();
  // To enable authentication, etcd requires a root user with the root role.
  Status SetAuthEnabled(bool on);

  Result<std::vector<std::string>> List(AccountKind kind);

  Status EnsureRole(const std::string& name, const Permissions& permissions);
  Status RemoveRole(const std::string& name);

  // Returns the requested roles that do not exist. verify_password: also log in, and reset the
  // password if that fails. A login appends to etcd's log, so avoid it on every reconcile.
  Result<std::vector<std::string>> EnsureUser(const Account& account, bool verify_password);
  Status RemoveUser(const std::string& name);
  Status Remove(AccountKind kind, const std::string& name) {
    return kind == AccountKind::kUser ? RemoveUser(name) : RemoveRole(name);
  }

 private:
  enum class Credential { kRight, kWrong, kOtherKind };

  Status SetPermissions(const std::string& role, const Permissions& have, const Permissions& want);
  Status Grant(const std::string& role, const authpb::Permission& permission);
  Status Revoke(const std::string& role, const authpb::Permission& permission);
  Result<Credential> TryCredential(const Account& account);
  // Returns whether the user has to be added.
  Result<bool> SetCredential(const Account& account);
  Status Add(const Account& account);

  etcdclient::Client& etcd_;
};

}  // namespace quorate::op::access
