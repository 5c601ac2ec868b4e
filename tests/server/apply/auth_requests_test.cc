#include "server/apply/auth_requests.h"

#include "proto/raft_internal.pb.h"
#include "server/storage/schema.h"
#include "tests/server/apply/machine.h"

namespace quorate::server::apply {
namespace {

constexpr const char* kOk = "ok";
constexpr const char* kDenied = "etcdserver: permission denied";

class AuthRequestsTest : public testing::Test {
 protected:
  // alice may read and write the key a.
  AuthRequestsTest() {
    AddUser("root", "root");
    etcdserverpb::AuthRoleAddRequest role;
    role.set_name("a");
    EXPECT_EQ(Ask(RequestField::kAuthRoleAdd, role), kOk);
    etcdserverpb::AuthRoleGrantPermissionRequest grant;
    grant.set_name("a");
    grant.mutable_perm()->set_key("a");
    grant.mutable_perm()->set_permtype(authpb::Permission::READWRITE);
    EXPECT_EQ(Ask(RequestField::kAuthRoleGrantPermission, grant), kOk);
    AddUser("alice", "a");
    EXPECT_EQ(Ask(RequestField::kAuthEnable, etcdserverpb::AuthEnableRequest()), kOk);
  }

  std::string Ask(RequestField field, const google::protobuf::Message& request,
                  const auth::Caller& caller = {}) {
    return machine_.Ask(caller, field, request);
  }
  void AddUser(const std::string& name, const std::string& role) {
    etcdserverpb::AuthUserAddRequest user;
    user.set_name(name);
    user.mutable_options()->set_no_password(true);
    EXPECT_EQ(Ask(RequestField::kAuthUserAdd, user), kOk);
    etcdserverpb::AuthUserGrantRoleRequest grant;
    grant.set_user(name);
    grant.set_role(role);
    EXPECT_EQ(Ask(RequestField::kAuthUserGrantRole, grant), kOk);
  }
  auth::Caller Now(const std::string& user) {
    return {user, machine_.applier().auth_store().revision()};
  }
  std::string Put(const std::string& key, const auth::Caller& caller) {
    etcdserverpb::PutRequest put;
    put.set_key(key);
    return Ask(RequestField::kPut, put, caller);
  }

  Machine machine_;
};

TEST_F(AuthRequestsTest, AnEntryRunsForTheUserInItsHeader) {
  EXPECT_EQ(Put("a", Now("alice")), kOk);
  EXPECT_EQ(Put("b", Now("alice")), kDenied);
  EXPECT_EQ(Put("b", Now("root")), kOk);
  EXPECT_EQ(Put("a", {}), "etcdserver: user name is empty");
  EXPECT_EQ(machine_.Content(), "a= b=");
}

// Permissions may change between proposing and applying, identically on every member.
TEST_F(AuthRequestsTest, AnEntryFromBeforeAPermissionChangeIsRefused) {
  const auth::Caller before = Now("alice");
  etcdserverpb::AuthRoleAddRequest role;
  role.set_name("other");
  EXPECT_EQ(Ask(RequestField::kAuthRoleAdd, role, Now("root")), kOk);
  EXPECT_EQ(Put("a", before), "etcdserver: revision of auth store is old");
  EXPECT_EQ(Put("a", Now("alice")), kOk);
}

TEST_F(AuthRequestsTest, RevokingALeaseNeedsPermissionForItsKeys) {
  etcdserverpb::LeaseGrantRequest grant;
  grant.set_id(5);
  grant.set_ttl(60);
  EXPECT_EQ(Ask(RequestField::kLeaseGrant, grant, Now("alice")), kOk);
  etcdserverpb::PutRequest put;
  put.set_key("b");
  put.set_lease(5);
  EXPECT_EQ(Ask(RequestField::kPut, put, Now("root")), kOk);
  etcdserverpb::LeaseRevokeRequest revoke;
  revoke.set_id(5);
  EXPECT_EQ(Ask(RequestField::kLeaseRevoke, revoke, Now("alice")), kDenied);
  EXPECT_EQ(Ask(RequestField::kLeaseRevoke, revoke, machine_.tokens().Root()), kOk)
      << "the leader ends it when its time is over";
}

// As in etcd, which checks alarms before permissions.
TEST_F(AuthRequestsTest, AFullClusterReportsNoSpaceToEveryUser) {
  etcdserverpb::AlarmRequest alarm;
  alarm.set_action(etcdserverpb::AlarmRequest::ACTIVATE);
  alarm.set_alarm(etcdserverpb::NOSPACE);
  EXPECT_EQ(Ask(RequestField::kAlarm, alarm), kOk);
  EXPECT_EQ(Put("b", {}), "etcdserver: mvcc: database space exceeded");
}

// An etcd member that gets a snapshot without this row counts from 0 instead of 1, and then refuses
// different entries than the other members.
TEST(AuthRevisionTest, IsInTheStoreAfterTheFirstEntry) {
  Machine machine;
  ASSERT_TRUE(machine.ApplyBytes("").fatal.ok());
  ASSERT_TRUE(machine.applier().Commit().ok());
  std::string value;
  ASSERT_TRUE(*machine.backend().Get(storage::Family::kAuth, storage::kAuthRevision, &value));
  EXPECT_EQ(ReadBigEndian64(value), 1U);
}

TEST_F(AuthRequestsTest, UsersAndRevisionAreReadAgainWithTheStore) {
  ASSERT_TRUE(machine_.applier().Commit().ok());
  const std::uint64_t revision = machine_.applier().auth_store().revision();
  ASSERT_TRUE(machine_.applier().Reload().ok());
  EXPECT_TRUE(machine_.applier().auth_store().enabled());
  EXPECT_EQ(machine_.applier().auth_store().revision(), revision);
  EXPECT_EQ(Put("b", Now("alice")), kDenied);
}

TEST_F(AuthRequestsTest, ATokenIsMadeOnEveryMember) {
  etcdserverpb::AuthUserAddRequest user;
  user.set_name("bob");
  user.set_hashedpassword("aGFzaA==");
  EXPECT_EQ(Ask(RequestField::kAuthUserAdd, user, Now("root")), kOk);
  etcdserverpb::InternalAuthenticateRequest login;
  login.set_name("bob");
  login.set_simple_token("letters");
  const auto response =
      machine_.Apply<etcdserverpb::AuthenticateResponse>(RequestField::kAuthenticate, login);
  ASSERT_TRUE(response.ok());
  EXPECT_TRUE(response->token().starts_with("letters."));
  EXPECT_EQ(machine_.tokens().Identify({.token = response->token()})->user, "bob");
}

}  // namespace
}  // namespace quorate::server::apply
