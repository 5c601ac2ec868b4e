#include "tests/conformance/requests/user_requests.h"

#include <algorithm>
#include <array>

#include "foundation/etcdclient/method.h"
#include "proto/rpc.pb.h"
#include "tests/conformance/requests/boxed.h"
#include "tests/conformance/requests/cluster.h"

namespace quorate::test {
namespace {

using google::protobuf::Message;

const std::string kRootName = "root";
const std::array<std::string, 4> kUsers = {kRootName, "u1", "u2", "u3"};
const std::array<std::string, 4> kRoles = {kRootName, "r1", "r2", "r3"};
const std::string kZero(1, '\0');  // as a range end: all keys from the start key on

using Keys = std::pair<std::string, std::string>;
// etcd sorts more than twelve permissions of a role in an unspecified order. Of ranges with the
// same key it keeps one twice when it is granted twice; so the last two are granted three times at
// most.
const std::array<Keys, 11> kRanges = {Keys("a0", ""),    Keys("a1", "a3"),    Keys("a3", "b"),
                                      Keys("b", "c"),    Keys("k/", kZero),   Keys("k/0", "k/2"),
                                      Keys("k/2", "k0"), Keys("k/3", "\xff"), Keys(kZero, kZero),
                                      Keys("a2", ""),    Keys("a2", "b1")};
constexpr std::int64_t kOfOwnKey = 9;
constexpr int kSharedGrantsMax = 3;

template <typename List>
const auto& Pick(RandomRequests& random, const List& list) {
  return list[static_cast<std::size_t>(random.Draw(std::ssize(list)))];
}

// A zero byte is rejected only by Quorate.
void SanitizePassword(const std::string& user, std::string* password) {
  if (user == kRootName) *password = user;
  password->erase(std::remove(password->begin(), password->end(), '\0'), password->end());
}

// etcd omits names that begin with this byte from its lists.
void SanitizeName(std::string* name) {
  if (name->starts_with('\xff')) name->insert(0, "r");
}

template <typename Request>
void OrderBounds(Request* request) {
  const std::string& end = request->range_end();
  if (end.empty() || end == kZero || end > request->key()) return;
  request->set_range_end(request->key() + "z");
}

void OrderBounds(etcdserverpb::TxnRequest& txn) {
  for (auto& compare : *txn.mutable_compare()) OrderBounds(&compare);
  for (auto* operations : {txn.mutable_success(), txn.mutable_failure()}) {
    for (etcdserverpb::RequestOp& operation : *operations) {
      if (operation.has_request_range()) OrderBounds(operation.mutable_request_range());
      if (operation.has_request_delete_range())
        OrderBounds(operation.mutable_request_delete_range());
      if (operation.has_request_txn()) OrderBounds(*operation.mutable_request_txn());
    }
  }
}

bool MayBeGranted(const authpb::Permission& permission) {
  const Keys keys(permission.key(), permission.range_end());
  return std::find(kRanges.begin(), kRanges.end(), keys) != kRanges.end();
}

}  // namespace

void UserRequests::Sanitize(Message& message) {
  if (auto* add = dynamic_cast<etcdserverpb::AuthUserAddRequest*>(&message)) {
    SanitizeName(add->mutable_name());
    if (add->name() == kRootName) add->clear_options();
    SanitizePassword(add->name(), add->mutable_password());
  } else if (auto* change = dynamic_cast<etcdserverpb::AuthUserChangePasswordRequest*>(&message)) {
    SanitizePassword(change->name(), change->mutable_password());
  } else if (auto* login = dynamic_cast<etcdserverpb::AuthenticateRequest*>(&message)) {
    SanitizePassword("", login->mutable_password());
  } else if (auto* role = dynamic_cast<etcdserverpb::AuthRoleAddRequest*>(&message)) {
    SanitizeName(role->mutable_name());
  } else if (auto* grant = dynamic_cast<etcdserverpb::AuthRoleGrantPermissionRequest*>(&message)) {
    if (grant->has_perm() && !MayBeGranted(grant->perm())) grant->mutable_perm()->clear_key();
  }
}

void UserRequests::SanitizeRanges(Message& message) {
  if (auto* range = dynamic_cast<etcdserverpb::RangeRequest*>(&message)) {
    OrderBounds(range);
  } else if (auto* remove = dynamic_cast<etcdserverpb::DeleteRangeRequest*>(&message)) {
    OrderBounds(remove);
  } else if (auto* txn = dynamic_cast<etcdserverpb::TxnRequest*>(&message)) {
    OrderBounds(*txn);
  } else if (auto* watch = dynamic_cast<etcdserverpb::WatchRequest*>(&message)) {
    if (watch->has_create_request()) OrderBounds(watch->mutable_create_request());
  }
}

void UserRequests::Number(Step& step) {
  if (step.path == etcdclient::kAuthenticate.path) step.login = ++logins_;
}

void UserRequests::LogIn(const std::string& user, const std::string& password, Step& step) {
  etcdserverpb::AuthenticateRequest login;
  login.set_name(user);
  login.set_password(password);
  step.path = etcdclient::kAuthenticate.path;
  step.request = Boxed(login);
  step.opens = false;
}

void UserRequests::SignAsRoot(const ObservedState& known, Step& step) {
  if (!known.auth) return;
  const auto login = known.logins.find(kRootName);
  if (login == known.logins.end() || login->second == 0) return LogIn(kRootName, kRootName, step);
  step.metadata = {{"token", "#" + std::to_string(login->second)}};
}

bool UserRequests::Sign(RandomRequests& random, const ObservedState& known, Step& step) {
  if (known.shape.secure && random.Draw(4) == 0) step.holder = Pick(random, kHolders);
  const auto dice = random.Draw(known.auth ? 100 : 2000);
  if (dice < 6) return false;
  if (dice < 12) {
    step.metadata = {{random.Draw(5) == 0 ? "authorization" : "token", OddToken(random)}};
    return false;
  }
  if (!known.auth) return false;
  // root makes most ordinary requests, so that they still have an effect.
  const bool root = random.Draw(10) < (known.shape.users ? 4 : 6);
  const std::string& user = root ? kRootName : Pick(random, kUsers);
  const auto login = known.logins.find(user);
  const bool again = login != known.logins.end() && login->second == 0 && random.Draw(10) == 0;
  if (login == known.logins.end() || again) {
    LogIn(user, user != kRootName && random.Draw(4) == 0 ? "x" : user, step);
    return false;
  }
  if (login->second == 0) {
    SignAsRoot(known, step);
    return true;
  }
  const std::string token = "#" + std::to_string(login->second);
  step.metadata = {{"token", random.Draw(20) == 0 ? "Bearer " + token : token}};
  return user == kRootName;
}

// Invalid tokens, and tokens that may be outdated.
std::string UserRequests::OddToken(RandomRequests& random) const {
  static const std::array<std::string, 8> kWrong = {
      "", "x", "a.b.c", "abcdefghijklmnop.1", "Bearer x", "abcdefghijklmnop.x", ".", "bearer #1"};
  if (logins_ == 0 || random.Draw(2) == 0) return Pick(random, kWrong);
  const std::int64_t recent = std::min(logins_, 20);
  return "#" + std::to_string(logins_ - random.Draw(recent));
}

UserRequests::MessagePtr UserRequests::Make(RandomRequests& random, const ObservedState& known,
                                            std::string& path) {
  path = "/etcdserverpb.Auth/";
  if (known.shape.users && !known.auth && random.Draw(2) == 0) return Enable(random, path);
  const auto dice = random.Draw(40);
  if (dice >= 27) return MakeRole(random, path);
  if (dice >= 22) return MakeChange(random, known, path);
  const std::string& user = Pick(random, kUsers);
  const std::string password = random.Draw(5) == 0 ? "x" : user;
  if (dice < 7) {
    path += "UserAdd";
    etcdserverpb::AuthUserAddRequest add;
    add.set_name(user);
    add.set_password(password);
    if (random.Draw(8) == 0) add.mutable_options()->set_no_password(true);
    return Boxed(add);
  }
  if (dice < 15) {
    path += "UserGrantRole";
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user(user);
    grant.set_role(user == kRootName ? kRootName : Pick(random, kRoles));
    return Boxed(grant);
  }
  if (dice < 18) {
    path += "Authenticate";
    etcdserverpb::AuthenticateRequest login;
    login.set_name(user);
    login.set_password(password);
    return Boxed(login);
  }
  if (dice < 20) {
    path += "UserGet";
    etcdserverpb::AuthUserGetRequest get;
    get.set_name(user);
    return Boxed(get);
  }
  path += random.Draw(2) == 0 ? "RoleList" : "UserList";
  if (path.ends_with("RoleList")) return Boxed(etcdserverpb::AuthRoleListRequest());
  return Boxed(etcdserverpb::AuthUserListRequest());
}

// One of the steps that enable authentication.
UserRequests::MessagePtr UserRequests::Enable(RandomRequests& random, std::string& path) {
  const auto dice = random.Draw(3);
  if (dice == 0) {
    path += "UserAdd";
    etcdserverpb::AuthUserAddRequest add;
    add.set_name(kRootName);
    add.set_password(kRootName);
    return Boxed(add);
  }
  if (dice == 1) {
    path += "UserGrantRole";
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user(kRootName);
    grant.set_role(kRootName);
    return Boxed(grant);
  }
  path += "AuthEnable";
  return Boxed(etcdserverpb::AuthEnableRequest());
}

// Requests that revoke access, or turn authentication on or off.
UserRequests::MessagePtr UserRequests::MakeChange(RandomRequests& random,
                                                  const ObservedState& known, std::string& path) {
  const std::string& user = Pick(random, kUsers);
  const auto dice = random.Draw(5);
  if (dice < 2 && (!known.shape.users || random.Draw(8) == 0)) {
    path += known.auth ? "AuthDisable" : "AuthEnable";
    if (known.auth) return Boxed(etcdserverpb::AuthDisableRequest());
    return Boxed(etcdserverpb::AuthEnableRequest());
  }
  if (dice < 3) {
    path += "UserChangePassword";
    etcdserverpb::AuthUserChangePasswordRequest change;
    change.set_name(user);
    change.set_password(random.Draw(5) == 0 ? "x" : user);
    return Boxed(change);
  }
  if (dice < 4) {
    path += "UserRevokeRole";
    etcdserverpb::AuthUserRevokeRoleRequest revoke;
    revoke.set_name(user);
    revoke.set_role(Pick(random, kRoles));
    return Boxed(revoke);
  }
  path += "UserDelete";
  etcdserverpb::AuthUserDeleteRequest remove;
  remove.set_name(user);
  return Boxed(remove);
}

UserRequests::MessagePtr UserRequests::MakeRole(RandomRequests& random, std::string& path) {
  const std::string& role = Pick(random, kRoles);
  const auto dice = random.Draw(13);
  if (dice < 3) {
    path += "RoleAdd";
    etcdserverpb::AuthRoleAddRequest add;
    add.set_name(role);
    return Boxed(add);
  }
  if (dice < 8) {
    path += "RoleGrantPermission";
    return MakeGrant(random, role);
  }
  if (dice < 10) {
    path += "RoleRevokePermission";
    const auto& [key, end] = Pick(random, kRanges);
    etcdserverpb::AuthRoleRevokePermissionRequest revoke;
    revoke.set_role(role);
    revoke.set_key(key);
    revoke.set_range_end(end);
    return Boxed(revoke);
  }
  if (dice < 12) {
    path += "RoleGet";
    etcdserverpb::AuthRoleGetRequest get;
    get.set_role(role);
    return Boxed(get);
  }
  path += "RoleDelete";
  etcdserverpb::AuthRoleDeleteRequest remove;
  remove.set_role(role);
  return Boxed(remove);
}

UserRequests::MessagePtr UserRequests::MakeGrant(RandomRequests& random, const std::string& role) {
  auto choice = random.Draw(std::ssize(kRanges));
  if (choice >= kOfOwnKey && ++shared_grants_[role] > kSharedGrantsMax) choice -= kOfOwnKey;
  const auto& [key, end] = kRanges[static_cast<std::size_t>(choice)];
  etcdserverpb::AuthRoleGrantPermissionRequest grant;
  grant.set_name(role);
  grant.mutable_perm()->set_key(key);
  grant.mutable_perm()->set_range_end(end);
  grant.mutable_perm()->set_permtype(static_cast<authpb::Permission::Type>(random.Draw(3)));
  return Boxed(grant);
}

}  // namespace quorate::test
