// Users and roles in a simulated etcd, which uses the real AuthStore.
#include "operator/access/accounts.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "foundation/base/etcd_errors.h"
#include "proto/rpc.pb.h"
#include "tests/sim/etcd_users.h"

namespace quorate::op::access {
namespace {

using api::KeyRangeSpec;
using api::PermissionSpec;
using api::PermissionType;
using authpb::Permission;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class DirectClient final : public etcdclient::Client {
 public:
  DirectClient(sim::EtcdUsers& users, std::string caller)
      : users_(users), caller_(std::move(caller)) {}

  Status Unary(const etcdclient::Method& method, const google::protobuf::MessageLite& request,
               google::protobuf::MessageLite& response, const etcdclient::CallOptions&) override {
    return users_.Serve(caller_, method, request, response).value();
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method&,
                                                   const etcdclient::CallOptions&) override {
    return Error{Code::kUnimplemented, ""};
  }
  std::vector<std::string> endpoints() const override { return {}; }
  void SetEndpoints(std::vector<std::string>) override {}

 private:
  sim::EtcdUsers& users_;
  const std::string caller_;
};

Permissions Of(std::vector<PermissionSpec> specs) {
  api::RoleSpec role;
  role.permissions = std::move(specs);
  return PermissionsOf(role);
}

std::string Text(const Permission& permission) {
  const auto show = [](const std::string& key) { return key == std::string(1, '\0') ? "0" : key; };
  return Permission::Type_Name(permission.permtype()) + " " + show(permission.key()) + " " +
         show(permission.range_end());
}
std::vector<std::string> Texts(const Permissions& permissions) {
  std::vector<std::string> out;
  for (const Permission& one : permissions) out.push_back(Text(one));
  return out;
}

class AccountsTest : public testing::Test {
 protected:
  std::vector<std::string> RoleOf(const std::string& name) {
    etcdserverpb::AuthRoleGetRequest request;
    request.set_role(name);
    const auto role = etcd_.Call<etcdserverpb::AuthRoleGetResponse>(etcdclient::kRoleGet, request);
    return role.ok() ? Texts({role->perm().begin(), role->perm().end()})
                     : std::vector<std::string>{role.error().message};
  }
  std::vector<std::string> UserOf(const std::string& name) {
    etcdserverpb::AuthUserGetRequest request;
    request.set_name(name);
    const auto user = etcd_.Call<etcdserverpb::AuthUserGetResponse>(etcdclient::kUserGet, request);
    if (!user.ok()) return {user.error().message};
    return {user->roles().begin(), user->roles().end()};
  }
  std::string LogIn(const std::string& name, const std::string& password) {
    etcdserverpb::AuthenticateRequest request;
    request.set_name(name);
    request.set_password(password);
    const auto login =
        etcd_.Call<etcdserverpb::AuthenticateResponse>(etcdclient::kAuthenticate, request);
    return login.ok() ? "" : login.error().message;
  }
  void SwitchOn() {
    ASSERT_TRUE(accounts_.EnsureUser({"root", {"root"}, "r"}, true).ok());
    ASSERT_TRUE(accounts_.SetAuthEnabled(true).ok());
  }

  sim::EtcdUsers users_;
  DirectClient etcd_{users_, "root"};
  Accounts accounts_{etcd_};
};

TEST(PermissionsTest, AreConvertedAsEtcdctlWritesThem) {
  EXPECT_THAT(Texts(Of({{.type = PermissionType::kWrite, .key = "k"},
                        {.type = PermissionType::kReadWrite, .prefix = "/app/"},
                        {.prefix = ""},
                        {.range = KeyRangeSpec{"x", "z"}},
                        {.range = KeyRangeSpec{"y", ""}}})),
              ElementsAre("READ 0 0", "READWRITE /app/ /app0", "WRITE k ", "READ x z", "READ y 0"));
}

TEST(PermissionsTest, OfTheSameRangeAreMerged) {
  EXPECT_THAT(Texts(Of({{.type = PermissionType::kWrite, .key = "k"}, {.key = "k"}})),
              ElementsAre("READWRITE k "));
}

TEST_F(AccountsTest, ARoleConvergesToItsSpecFromAnyState) {
  const std::vector<Permissions> permission_sets = {
      Of({{.key = "k"}, {.prefix = "k"}}),
      Of({{.type = PermissionType::kReadWrite, .key = "k"}, {.prefix = "k"}}),
      Of({{.key = "k"}, {.type = PermissionType::kWrite, .prefix = "k"}}),
      Of({{.type = PermissionType::kWrite, .prefix = ""}}),
      {},
  };
  for (const Permissions& from : permission_sets) {
    for (const Permissions& to : permission_sets) {
      ASSERT_TRUE(accounts_.EnsureRole("app", from).ok());
      ASSERT_TRUE(accounts_.EnsureRole("app", to).ok());
      EXPECT_THAT(RoleOf("app"), testing::UnorderedElementsAreArray(Texts(to)));
      const std::uint64_t revision = users_.revision();
      ASSERT_TRUE(accounts_.EnsureRole("app", to).ok());
      EXPECT_EQ(users_.revision(), revision) << "nothing to do, and nothing done";
    }
  }
}

TEST_F(AccountsTest, AUserGetsItsRolesAndLosesOthers) {
  ASSERT_TRUE(accounts_.EnsureRole("a", {}).ok());
  ASSERT_TRUE(accounts_.EnsureRole("b", {}).ok());
  EXPECT_THAT(accounts_.EnsureUser({"u", {"a", "c"}, "p"}, true).value(), ElementsAre("c"));
  EXPECT_THAT(accounts_.EnsureUser({"u", {"b"}, "p"}, false).value(), IsEmpty());
  EXPECT_THAT(UserOf("u"), ElementsAre("b"));
  const std::uint64_t revision = users_.revision();
  ASSERT_TRUE(accounts_.EnsureUser({"u", {"b"}, "p"}, false).ok());
  EXPECT_EQ(users_.revision(), revision);
}

TEST_F(AccountsTest, EveryCredentialTypeCanChangeToEveryOther) {
  SwitchOn();
  const std::vector<std::optional<std::string>> credentials = {"p", "q", std::nullopt};
  for (const auto& from : credentials) {
    for (const auto& to : credentials) {
      ASSERT_TRUE(accounts_.EnsureUser({"u", {"root"}, from}, true).ok());
      ASSERT_TRUE(accounts_.EnsureUser({"u", {"root"}, to}, true).ok());
      EXPECT_EQ(LogIn("u", to.value_or("p")), to ? "" : errors::NoPasswordUser().message);
      EXPECT_THAT(UserOf("u"), ElementsAre("root"));
    }
  }
}

TEST_F(AccountsTest, APasswordSetWhileAuthenticationWasOffIsValid) {
  ASSERT_TRUE(accounts_.EnsureUser({"u", {}, "p"}, true).ok());
  ASSERT_TRUE(accounts_.EnsureUser({"u", {}, "q"}, true).ok());
  SwitchOn();
  EXPECT_EQ(LogIn("u", "q"), "");
}

TEST_F(AccountsTest, TogglingAuthenticationKeepsRoot) {
  EXPECT_FALSE(accounts_.IsAuthEnabled().value());
  EXPECT_FALSE(accounts_.SetAuthEnabled(true).ok()) << "there is no root";
  SwitchOn();
  EXPECT_TRUE(accounts_.IsAuthEnabled().value());
  ASSERT_TRUE(accounts_.EnsureUser({"root", {"root"}, "other"}, true).ok());
  EXPECT_EQ(LogIn("root", "other"), "");
  DirectClient stranger(users_, "");
  EXPECT_FALSE(Accounts(stranger).IsAuthEnabled().ok());
  ASSERT_TRUE(accounts_.SetAuthEnabled(false).ok());
  EXPECT_FALSE(Accounts(stranger).IsAuthEnabled().value());
}

TEST_F(AccountsTest, RemovingAMissingAccountIsNotAnError) {
  ASSERT_TRUE(accounts_.EnsureRole("r", {}).ok());
  ASSERT_TRUE(accounts_.EnsureUser({"u", {"r"}, "p"}, true).ok());
  for (int i = 0; i < 2; ++i) {
    EXPECT_TRUE(accounts_.RemoveRole("r").ok());
    EXPECT_TRUE(accounts_.RemoveUser("u").ok());
  }
  EXPECT_THAT(UserOf("u"), ElementsAre(errors::UserNotFound().message));
}

}  // namespace
}  // namespace quorate::op::access
