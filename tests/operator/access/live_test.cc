// Users, roles and authentication of a real member, which requires client certificates as the
// operator's members do.
#include <gmock/gmock.h>

#include "operator/access/accounts.h"
#include "tests/server/app/certificate_flags.h"
#include "tests/server/app/members.h"
#include "tests/support/root.h"

namespace quorate::op::access {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

class LiveAccessTest : public testing::Test {
 protected:
  LiveAccessTest() {
    certificates_.Issue("root", "root", {});
    certificates_.Issue("anonymous", "", {});
    certificates_.Issue("robot", "robot", {});
    members_.Secure(test::MutualTls(certificates_), Files("root"));
  }
  void SetUp() override {
    members_.Start("a", {"a"});
    ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  }
  tls::TlsClientOptions Files(const std::string& name) const {
    tls::TlsClientOptions files = certificates_.Client(false);
    files.cert_file = certificates_.folder().File(name + ".pem");
    files.key_file = certificates_.folder().File(name + ".key");
    return files;
  }
  std::unique_ptr<etcdclient::Client> Connect(const std::string& certificate,
                                              const std::string& user = "",
                                              const std::string& password = "") const {
    return etcdclient::MakeClient({.endpoints = {members_.Endpoint("a")},
                                   .tls = test::ClientTls(Files(certificate)),
                                   .user = user,
                                   .password = password})
        .value();
  }
  // A role for the keys below /app/, two users with it, and authentication.
  void Declare() {
    const auto client = Connect("root");
    Accounts accounts(*client);
    api::RoleSpec role;
    role.permissions = {{.type = api::PermissionType::kReadWrite, .prefix = "/app/"}};
    ASSERT_TRUE(accounts.EnsureRole("app", PermissionsOf(role)).ok());
    for (const Account& account :
         {Account{"app", {"app"}, "secret"}, Account{"robot", {"app"}, std::nullopt},
          Account{"root", {"root"}, "r"}}) {
      const auto missing = accounts.EnsureUser(account, true);
      ASSERT_TRUE(missing.ok()) << missing.error().message;
      EXPECT_THAT(*missing, IsEmpty());
    }
    ASSERT_TRUE(accounts.SetAuthEnabled(true).ok());
    ASSERT_TRUE(accounts.IsAuthEnabled().value());
  }

  net::Certificates certificates_;
  test::Members members_{{"a"}};
  test::ScratchDirectory scratch_;
};

TEST_F(LiveAccessTest, EachCredentialGrantsWhatItsRolePermits) {
  Declare();
  const auto app = Connect("anonymous", "app", "secret");
  const auto robot = Connect("robot");
  for (etcdclient::Client* client : {app.get(), robot.get()}) {
    EXPECT_EQ(test::Put(*client, "/app/k", "v"), "");
    EXPECT_EQ(test::Put(*client, "/other", "v"), "etcdserver: permission denied");
  }
  EXPECT_THAT(test::Put(*Connect("anonymous"), "/app/k", "v"), HasSubstr("etcdserver: "))
      << "this certificate only passes the TLS handshake";
  EXPECT_NE(test::Put(*Connect("anonymous", "app", "wrong"), "/app/k", "v"), "");
}

TEST_F(LiveAccessTest, TheOperatorAndBackupsKeepAccessWhenAuthIsToggled) {
  const auto client = Connect("root");
  const auto work = [&] {
    EXPECT_TRUE(client->MemberList(true).ok());
    EXPECT_TRUE(client->StatusOf(members_.Endpoint("a")).ok());
    EXPECT_TRUE(client->AlarmList().ok());
    // Connects as a backup pod does.
    const auto saved = test::RunCommand(
        {test::Program("quoratectl"), "backup", "save", "--store=dir://" + scratch_.path(),
         "--endpoints=" + members_.Endpoint("a"), "--cacert=" + Files("root").trusted_ca_file,
         "--cert=" + Files("root").cert_file, "--key=" + Files("root").key_file});
    EXPECT_EQ(saved.exit, 0) << saved.err;
  };
  work();
  Declare();
  work();
  EXPECT_THAT(members_.Http("a", "/readyz"), HasSubstr("ok"));
  EXPECT_FALSE(Connect("anonymous")->MemberRemove(MemberId{1}).ok());
  ASSERT_TRUE(Accounts(*client).SetAuthEnabled(false).ok());
  work();
  EXPECT_EQ(test::Put(*Connect("anonymous"), "/other", "v"), "");
}

TEST_F(LiveAccessTest, ACredentialFollowsItsSpec) {
  Declare();
  const auto client = Connect("root");
  Accounts accounts(*client);
  const auto keep = [&](const Account& account) {
    const auto kept = accounts.EnsureUser(account, true);
    EXPECT_TRUE(kept.ok()) << (kept.ok() ? "" : kept.error().message);
  };
  keep({"app", {"app"}, "changed"});
  EXPECT_EQ(test::Put(*Connect("anonymous", "app", "changed"), "/app/k", "v"), "");
  EXPECT_NE(test::Put(*Connect("anonymous", "app", "secret"), "/app/k", "v"), "");
  keep({"app", {"app"}, std::nullopt});
  EXPECT_NE(test::Put(*Connect("anonymous", "app", "changed"), "/app/k", "v"), "");
  keep({"robot", {"app"}, "now"});
  EXPECT_EQ(test::Put(*Connect("anonymous", "robot", "now"), "/app/k", "v"), "");
  ASSERT_TRUE(accounts.RemoveUser("robot").ok());
  EXPECT_EQ(test::Put(*Connect("robot"), "/app/k", "v"), "etcdserver: permission denied");
}

}  // namespace
}  // namespace quorate::op::access
