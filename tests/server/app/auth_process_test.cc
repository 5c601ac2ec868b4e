// Users, roles and tokens with real processes.

#include <gmock/gmock.h>

#include <chrono>

#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using namespace etcdserverpb;  // NOLINT(google-build-using-namespace): many requests

constexpr const char* kDenied = "etcdserver: permission denied";
constexpr const char* kNobody = "etcdserver: user name is empty";

class AuthProcessTest : public testing::Test {
 protected:
  void Start(const std::vector<std::string>& names) {
    names_ = names;
    for (const std::string& name : names) members_.Start(name, names, flags_);
    for (const std::string& name : names) {
      ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
    }
    const auto client = members_.Connect({names.front()});
    AddUser(*client, "root", "root");
    AddRole(*client, "writer", "a");
    AddUser(*client, "alice", "writer");
    Must<AuthEnableResponse>(*client, etcdclient::kAuthEnable, AuthEnableRequest());
  }
  template <typename Response, typename Request>
  static void Must(etcdclient::Client& client, const etcdclient::Method& method,
                   const Request& request) {
    const auto response = client.Call<Response>(method, request);
    ASSERT_TRUE(response.ok()) << method.path << ": " << response.error().message;
  }
  static void AddUser(etcdclient::Client& client, const std::string& name,
                      const std::string& role) {
    AuthUserAddRequest user;
    user.set_name(name);
    user.set_password(name + "-pw");
    Must<AuthUserAddResponse>(client, etcdclient::kUserAdd, user);
    AuthUserGrantRoleRequest grant;
    grant.set_user(name);
    grant.set_role(role);
    Must<AuthUserGrantRoleResponse>(client, etcdclient::kUserGrantRole, grant);
  }
  static void AddRole(etcdclient::Client& client, const std::string& name, const std::string& key) {
    AuthRoleAddRequest role;
    role.set_name(name);
    Must<AuthRoleAddResponse>(client, etcdclient::kRoleAdd, role);
    AuthRoleGrantPermissionRequest grant;
    grant.set_name(name);
    grant.mutable_perm()->set_key(key);
    grant.mutable_perm()->set_permtype(authpb::Permission::READWRITE);
    Must<AuthRoleGrantPermissionResponse>(client, etcdclient::kRoleGrantPermission, grant);
  }
  std::unique_ptr<etcdclient::Client> As(const std::string& user, const std::string& member,
                                         const std::string& password = "") {
    return etcdclient::MakeClient({.endpoints = {members_.Endpoint(member)},
                                   .user = user,
                                   .password = password.empty() ? user + "-pw" : password})
        .value();
  }

  Members members_{{"a", "b", "c"}};
  std::vector<std::string> names_;
  std::vector<std::string> flags_ = {"--bcrypt-cost=4"};
};

TEST_F(AuthProcessTest, UsersAndPermissionsSurviveARestart) {
  Start({"a"});
  for (const bool restarted : {false, true}) {
    SCOPED_TRACE(restarted);
    EXPECT_EQ(Put(*As("alice", "a"), "a", "1"), "");
    EXPECT_EQ(Put(*As("alice", "a"), "b", "1"), kDenied);
    EXPECT_EQ(Put(*As("alice", "a", "wrong"), "a", "1"),
              "etcdserver: authentication failed, invalid user ID or password");
    EXPECT_EQ(Put(*members_.Connect({"a"}), "a", "1"), kNobody);
    EXPECT_EQ(Put(*As("root", "a"), "b", "1"), "");
    if (restarted) break;
    EXPECT_NE(members_.Metrics("a").find("\netcd_debugging_auth_revision 7\n"), std::string::npos);
    members_.Kill("a");
    members_.Start("a", {"a"}, flags_);
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  }
  EXPECT_EQ(members_.Log("a").find("alice-pw"), std::string::npos);
}

TEST_F(AuthProcessTest, AnUnusedTokenExpires) {
  flags_.emplace_back("--auth-token-ttl=1");
  Start({"a"});
  const auto alice = As("alice", "a");
  EXPECT_EQ(Put(*alice, "a", "1"), "");
  const auto over = std::chrono::steady_clock::now() + std::chrono::milliseconds(1500);
  ASSERT_TRUE(WaitFor([over] { return std::chrono::steady_clock::now() > over; }));
  EXPECT_EQ(members_.Log("a").find("invalid auth token"), std::string::npos);
  EXPECT_EQ(Get(*alice, "a"), "1") << "the client logs in again";
  EXPECT_NE(members_.Log("a").find("invalid auth token"), std::string::npos);
}

TEST_F(AuthProcessTest, AllMembersKnowTheUsersAndEachOthersTokens) {
  Start({"a", "b", "c"});
  for (int round = 0; round < 20; ++round) {
    const auto alice =
        etcdclient::MakeClient(
            {.endpoints = {members_.Endpoint("a")}, .user = "alice", .password = "alice-pw"})
            .value();
    ASSERT_EQ(Put(*alice, "a", std::to_string(round)), "") << "the token is that of member a";
    for (const char* other : {"b", "c"}) {
      alice->SetEndpoints({members_.Endpoint(other)});
      EXPECT_EQ(Get(*alice, "a"), std::to_string(round));
      EXPECT_EQ(Put(*alice, "b", "1"), kDenied);
    }
  }
  for (const std::string& name : names_) {
    EXPECT_EQ(members_.Log(name).find("invalid auth token"), std::string::npos) << name;
  }
  for (const std::string& name : names_) {
    const auto users =
        As("root", name)->Call<AuthUserListResponse>(etcdclient::kUserList, AuthUserListRequest());
    ASSERT_TRUE(users.ok()) << users.error().message;
    EXPECT_THAT(users->users(), testing::ElementsAre("alice", "root"));
  }
}

}  // namespace
}  // namespace quorate::test
