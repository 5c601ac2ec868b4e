// Accounts: brings the users, the roles and the authentication of one cluster to what is asked for.
//
//   access::Accounts accounts(*client);  // a connection of the user root
//   TRY(accounts.EnsureRole("app", access::PermissionsOf(role.spec)));
//   auto missing = TRY(accounts.EnsureUser({.name = "app", .roles = {"app"}, .password = p},
//   true));
//
// Each function reads first, and writes only what differs. It may be interrupted anywhere, and then
// be called again.
//
// Ownership: borrows the client.
// Errors: those of etcd. None contains a password.
// Thread: one thread at a time.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "foundation/base/result.h"
#include "foundation/etcdclient/client.h"
#include "operator/api/etcd_auth.h"
#include "proto/auth.pb.h"

namespace quorate::op::access {

// The user, and the role that may do everything. Operator certificates name this user.
inline constexpr const char* kRoot = "root";

using Permissions = std::vector<authpb::Permission>;

// As etcd has them: sorted, and one for each range. Types of equal ranges are joined.
Permissions PermissionsOf(const api::RoleSpec& role);

struct Account {
  std::string name;
  std::vector<std::string> roles;
  std::optional<std::string> password;  // nullopt: only a certificate names this user
};

class Accounts {
 public:
  explicit Accounts(etcdclient::Client& etcd) : etcd_(etcd) {}

  // Whether authentication is on.
  Result<bool> IsAuthEnabled();
  // A text that changes with every change of users, roles and authentication, whoever makes it.
  Result<std::string> Version();
  // To switch it on, etcd wants the user root with the role root.
  Status SetAuthEnabled(bool on);

  Status EnsureRole(const std::string& name, const Permissions& permissions);
  Status RemoveRole(const std::string& name);

  // Returns the roles that the cluster does not have. verify_password: also log in, and set another
  // password if that fails. A login is an entry in the log of etcd, so it is not for every pass.
  Result<std::vector<std::string>> EnsureUser(const Account& account, bool verify_password);
  Status RemoveUser(const std::string& name);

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
