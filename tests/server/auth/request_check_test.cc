#include "server/auth/request_check.h"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "foundation/base/etcd_errors.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"
#include "tests/sim/prng.h"

namespace quorate::server::auth {
namespace {

using etcdserverpb::InternalRaftRequest;
using etcdserverpb::TxnRequest;

// alice may read and write the key a and read the key r; root may do everything. Lease 1 has the
// key a, lease 2 has a and b.
class RequestCheckTest : public testing::Test {
 protected:
  RequestCheckTest()
      : tokens_(Tokens::Make(TokenOptions{}, disk_, clock_, random_).value()),
        auth_store_(*tokens_) {
    AddUser("root", "root");
    AddRole("alices", {{"a", authpb::Permission::READWRITE}, {"r", authpb::Permission::READ}});
    AddUser("alice", "alices");
    EXPECT_TRUE(auth_store_.Enable(batch_).ok());
  }

  void AddUser(const std::string& name, const std::string& role) {
    etcdserverpb::AuthUserAddRequest user;
    user.set_name(name);
    EXPECT_TRUE(auth_store_.UserAdd(user, batch_).ok());
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user(name);
    grant.set_role(role);
    EXPECT_TRUE(auth_store_.UserGrantRole(grant, batch_).ok());
  }
  void AddRole(const std::string& name,
               const std::map<std::string, authpb::Permission::Type>& permissions) {
    etcdserverpb::AuthRoleAddRequest role;
    role.set_name(name);
    EXPECT_TRUE(auth_store_.RoleAdd(role, batch_).ok());
    for (const auto& [key, type] : permissions) {
      etcdserverpb::AuthRoleGrantPermissionRequest grant;
      grant.set_name(name);
      grant.mutable_perm()->set_key(key);
      grant.mutable_perm()->set_permtype(type);
      EXPECT_TRUE(auth_store_.RoleGrantPermission(grant, batch_).ok());
    }
  }

  // "ok", or the text of the error that the user gets for the request.
  std::string Check(const std::string& user, const InternalRaftRequest& request) const {
    InternalRaftRequest entry = request;
    if (!user.empty()) {
      entry.mutable_header()->set_username(user);
      entry.mutable_header()->set_auth_revision(auth_store_.revision());
    }
    const Status status = CheckEntry(auth_store_, CallerOf(entry), entry, keys_);
    return status.ok() ? "ok" : status.error().message;
  }

  static InternalRaftRequest Put(const std::string& key, bool prev_kv = false,
                                 std::int64_t lease = 0) {
    InternalRaftRequest request;
    request.mutable_put()->set_key(key);
    request.mutable_put()->set_prev_kv(prev_kv);
    request.mutable_put()->set_lease(lease);
    return request;
  }
  static InternalRaftRequest Txn(const TxnRequest& txn) {
    InternalRaftRequest request;
    *request.mutable_txn() = txn;
    return request;
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::Disk disk_{1};
  std::unique_ptr<Tokens> tokens_;
  AuthStore auth_store_;
  storage::Batch batch_;
  std::map<std::int64_t, std::set<std::string, std::less<>>> leases_ = {{1, {"a"}},
                                                                        {2, {"a", "b"}}};
  int keys_seen_ = 0;
  LeaseKeys keys_ = [this](LeaseId lease,
                           std::string_view from) -> std::optional<std::string_view> {
    const auto& keys = leases_[lease.value];
    const auto first = keys.lower_bound(from);
    if (first == keys.end()) return std::nullopt;
    ++keys_seen_;
    return *first;
  };
};

constexpr const char* kDenied = "etcdserver: permission denied";
constexpr const char* kNobody = "etcdserver: user name is empty";

TEST_F(RequestCheckTest, APutNeedsWritePermissionAndReadPermissionForPrevKv) {
  EXPECT_EQ(Check("alice", Put("a")), "ok");
  EXPECT_EQ(Check("alice", Put("a", /*prev_kv=*/true)), "ok");
  EXPECT_EQ(Check("alice", Put("b")), kDenied);
  EXPECT_EQ(Check("alice", Put("r")), kDenied);
  EXPECT_EQ(Check("root", Put("b")), "ok");
  EXPECT_EQ(Check("", Put("a")), kNobody);
}

// Every put and renewal checked all keys of the lease, so filling a lease took quadratic time.
TEST_F(RequestCheckTest, ALeaseIsCheckedWithOneKeyForEachPermittedRange) {
  etcdserverpb::AuthRoleGrantPermissionRequest grant;
  grant.set_name("alices");
  grant.mutable_perm()->set_permtype(authpb::Permission::WRITE);
  for (const auto& [key, end] : {std::pair("c", 'e'), std::pair("x", '\0')}) {
    grant.mutable_perm()->set_key(key);
    grant.mutable_perm()->set_range_end(std::string(1, end));
    ASSERT_TRUE(auth_store_.RoleGrantPermission(grant, batch_).ok());
  }
  for (int i = 0; i < 1000; ++i) {
    for (const char* prefix : {"c", "d", "y"}) leases_[1].insert(prefix + std::to_string(i));
  }
  EXPECT_EQ(Check("alice", Put("a", /*prev_kv=*/false, 1)), "ok");
  EXPECT_EQ(keys_seen_, 3);
  for (const char* forbidden : {"A", "a0", "e", "r"}) {
    leases_[1].insert(forbidden);
    EXPECT_EQ(Check("alice", Put("a", /*prev_kv=*/false, 1)), kDenied) << forbidden;
    leases_[1].erase(forbidden);
  }
}

TEST_F(RequestCheckTest, ALeaseWithForbiddenKeysCannotBeUsedOrRevoked) {
  EXPECT_EQ(Check("alice", Put("a", false, 1)), "ok");
  EXPECT_EQ(Check("alice", Put("a", false, 2)), kDenied);
  EXPECT_EQ(Check("root", Put("a", false, 2)), "ok");
  InternalRaftRequest revoke;
  revoke.mutable_lease_revoke()->set_id(2);
  EXPECT_EQ(Check("alice", revoke), kDenied);
  EXPECT_EQ(Check("root", revoke), "ok");
  revoke.mutable_lease_revoke()->set_id(1);
  EXPECT_EQ(Check("alice", revoke), "ok");

  const Caller alice{"alice", auth_store_.revision()};
  EXPECT_TRUE(CheckLease(auth_store_, alice, Access::kWrite, LeaseId{1}, keys_).ok());
  EXPECT_FALSE(CheckLease(auth_store_, alice, Access::kWrite, LeaseId{2}, keys_).ok());
  EXPECT_FALSE(CheckLease(auth_store_, alice, Access::kRead, LeaseId{2}, keys_).ok());
}

TEST_F(RequestCheckTest, ADeletionThatReturnsValuesMustReadThem) {
  AddRole("writers", {{"w", authpb::Permission::WRITE}});
  AddUser("bob", "writers");
  InternalRaftRequest request;
  request.mutable_delete_range()->set_key("w");
  EXPECT_EQ(Check("bob", request), "ok");
  request.mutable_delete_range()->set_prev_kv(true);
  EXPECT_EQ(Check("bob", request), kDenied);
  request.mutable_delete_range()->set_range_end("x");
  EXPECT_EQ(Check("bob", request), kDenied);
}

TEST_F(RequestCheckTest, ATransactionNeedsEveryPermissionOfBothBranches) {
  TxnRequest txn;
  txn.add_compare()->set_key("r");
  txn.add_success()->mutable_request_put()->set_key("a");
  txn.add_failure()->mutable_request_range()->set_key("r");
  EXPECT_EQ(Check("alice", Txn(txn)), "ok");
  TxnRequest other = txn;
  other.add_compare()->set_key("b");
  EXPECT_EQ(Check("alice", Txn(other)), kDenied);
  other = txn;
  other.mutable_compare(0)->set_range_end("s");
  EXPECT_EQ(Check("alice", Txn(other)), kDenied) << "a comparison reads its whole range";
  other = txn;
  other.add_success()->mutable_request_delete_range()->set_key("b");
  EXPECT_EQ(Check("alice", Txn(other)), kDenied);
  other = txn;
  other.add_failure()->mutable_request_put()->set_key("b");
  EXPECT_EQ(Check("alice", Txn(other)), kDenied);
  EXPECT_EQ(Check("root", Txn(other)), "ok");
}

// CVE-2026-33343: etcd did not look into transactions inside of transactions.
TEST_F(RequestCheckTest, PermissionsCountAtAnyDepthOfATransaction) {
  std::vector<TxnRequest> forbidden(5);
  forbidden[0].add_success()->mutable_request_put()->set_key("b");
  forbidden[1].add_failure()->mutable_request_put()->set_key("b");
  forbidden[2].add_success()->mutable_request_range()->set_key("b");
  forbidden[3].add_failure()->mutable_request_delete_range()->set_key("b");
  forbidden[4].add_compare()->set_key("b");
  for (std::size_t i = 0; i < forbidden.size(); ++i) {
    TxnRequest txn = forbidden[i];
    for (int depth = 0; depth < 4; ++depth) {
      EXPECT_EQ(Check("alice", Txn(txn)), kDenied) << "number " << i << " at depth " << depth;
      EXPECT_EQ(Check("root", Txn(txn)), "ok");
      TxnRequest outer;
      auto* operation = depth % 2 == 0 ? outer.add_success() : outer.add_failure();
      *operation->mutable_request_txn() = txn;
      txn = outer;
    }
  }
}

TEST_F(RequestCheckTest, OnlyRootChangesUsersAndRoles) {
  std::vector<InternalRaftRequest> requests(13);
  requests[0].mutable_auth_enable();
  requests[1].mutable_auth_disable();
  requests[2].mutable_auth_user_add();
  requests[3].mutable_auth_user_delete();
  requests[4].mutable_auth_user_change_password();
  requests[5].mutable_auth_user_grant_role();
  requests[6].mutable_auth_user_revoke_role();
  requests[7].mutable_auth_user_list();
  requests[8].mutable_auth_role_add();
  requests[9].mutable_auth_role_delete();
  requests[10].mutable_auth_role_grant_permission();
  requests[11].mutable_auth_role_revoke_permission();
  requests[12].mutable_auth_role_list();
  for (const InternalRaftRequest& request : requests) {
    EXPECT_EQ(Check("alice", request), kDenied) << request.ShortDebugString();
    EXPECT_EQ(Check("root", request), "ok") << request.ShortDebugString();
    EXPECT_EQ(Check("", request), kNobody) << request.ShortDebugString();
  }
}

TEST_F(RequestCheckTest, AUserMayReadItsOwnRecordAndRoles) {
  InternalRaftRequest user;
  user.mutable_auth_user_get()->set_name("alice");
  EXPECT_EQ(Check("alice", user), "ok");
  user.mutable_auth_user_get()->set_name("root");
  EXPECT_EQ(Check("alice", user), kDenied);
  EXPECT_EQ(Check("root", user), "ok");
  InternalRaftRequest role;
  role.mutable_auth_role_get()->set_role("alices");
  EXPECT_EQ(Check("alice", role), "ok");
  role.mutable_auth_role_get()->set_role("root");
  EXPECT_EQ(Check("alice", role), kDenied);
  EXPECT_EQ(Check("", role), kNobody);
}

TEST_F(RequestCheckTest, ALoginNeedsNoUserButTheStatusNeedsRoot) {
  InternalRaftRequest request;
  request.mutable_auth_status();
  EXPECT_EQ(Check("", request), kNobody);
  EXPECT_EQ(Check("alice", request), kDenied);
  EXPECT_EQ(Check("root", request), "ok");
  request.Clear();
  request.mutable_authenticate()->set_name("alice");
  EXPECT_EQ(Check("", request), "ok");
}

TEST_F(RequestCheckTest, AnEntryFromBeforeAChangeIsRefused) {
  InternalRaftRequest entry = Put("a");
  entry.mutable_header()->set_username("alice");
  entry.mutable_header()->set_auth_revision(auth_store_.revision());
  AddRole("another", {});
  const Status status = CheckEntry(auth_store_, CallerOf(entry), entry, keys_);
  ASSERT_FALSE(status.ok());
  EXPECT_EQ(status.error(), errors::AuthOldRevision());
}

TEST_F(RequestCheckTest, WithoutAuthenticationEverythingIsAllowed) {
  auth_store_.Disable(batch_);
  EXPECT_EQ(Check("", Put("b", true, 2)), "ok");
  InternalRaftRequest request;
  request.mutable_auth_enable();
  EXPECT_EQ(Check("", request), "ok");
}

}  // namespace
}  // namespace quorate::server::auth
