// Authentication switched on with one field, and declared users and roles.
#include "tests/operator/controllers/access_fixture.h"

namespace quorate::op::controllers {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::StartsWith;

constexpr const char* kNoSuchUser = "etcdserver: user name not found";

TEST_F(AccessTest, AuthenticationFollowsItsField) {
  Pass();
  EXPECT_FALSE(IsAuthEnabled());
  EXPECT_TRUE(Secret("a-root").is_null()) << "not asked for";
  SetAuthentication(true);
  Pass();
  EXPECT_TRUE(IsAuthEnabled());
  EXPECT_EQ(Value("a-root", "username"), "root");
  EXPECT_EQ(LogIn("root", Value("a-root", "password")), "");
  EXPECT_EQ(kube::Label(Secret("a-root"), api::kLabelClusterUid), cluster_uid_);
  EXPECT_EQ(kube::ControllerUid(Secret("a-root")), "") << "it stays as long as the data";
  EXPECT_FALSE(Connect("application")->MemberList(true).ok())
      << "a client that is not root has no permissions";
  EXPECT_TRUE(Connect("root")->MemberList(true).ok()) << "the operator keeps its access";
  SetAuthentication(false);
  Pass();
  EXPECT_FALSE(IsAuthEnabled());
  EXPECT_THAT(errors_, IsEmpty());
}

TEST_F(AccessTest, ManuallyEnabledAuthenticationStaysOn) {
  SetAuthentication(true);
  Pass();
  SetAuthentication(false);
  Pass();
  ASSERT_FALSE(IsAuthEnabled());
  ASSERT_TRUE(access::Accounts(*Connect("root")).SetAuthEnabled(true).ok());
  Later();
  EXPECT_TRUE(IsAuthEnabled());
}

// A backup includes users and authentication, which the new cluster's spec may not mention.
TEST_F(AccessTest, ARestoredClusterKeepsAuthOn) {
  SetAuthentication(true);
  Pass();
  api_.Remove(resources::kSecrets, {"default", "a-root"});
  SetAuthentication(false);
  Pass();
  EXPECT_TRUE(IsAuthEnabled());
}

// With tls.mode Secrets, the certificate may name anybody.
TEST_F(AccessTest, TheOperatorDoesNotLockItselfOut) {
  api_.Mutate(resources::kSecrets, {"default", "a-tls"}, [](Json& secret) {
    for (const char* part : {".crt", ".key"}) {
      secret["data"][std::string("operator") + part] = secret["data"][std::string("server") + part];
    }
  });
  SetAuthentication(true);
  for (int i = 0; i < 5; ++i) Later();
  EXPECT_FALSE(IsAuthEnabled());
  const auto events = api_.All(resources::kEvents, "default");
  ASSERT_EQ(events.size(), 1U) << "told once";
  EXPECT_THAT(kube::Text(events[0], "/note"), HasSubstr("must have the common name root"));
}

TEST_F(AccessTest, ManuallyToggledAuthenticationIsReverted) {
  SetAuthentication(true);
  Pass();
  ASSERT_TRUE(access::Accounts(*Connect("root")).SetAuthEnabled(false).ok());
  Soon();
  EXPECT_TRUE(IsAuthEnabled());
}

TEST_F(AccessTest, AChangedRootPasswordIsApplied) {
  SetAuthentication(true);
  Pass();
  api_.Mutate(resources::kSecrets, {"default", "a-root"},
              [](Json& secret) { secret["data"]["password"] = "aHVzaA=="; });
  Soon();
  EXPECT_EQ(LogIn("root", "hush"), "");
}

// The operator stops after each of its writes, or loses the response to a call to etcd.
TEST_F(AccessTest, ACrashBetweenAnyTwoCallsIsHarmless) {
  PutRole("reader");
  PutUser("app", {{"roles", {"reader"}}});
  SetAuthentication(true);
  for (int i = 0; i < 40; ++i) {
    etcd_.LoseAnswers(1, /*after=*/i % 2 == 0);
    api_.StopAfterWrites(1);
    Pass();
    api_.Resume();
    clock_.Advance(std::chrono::seconds(31));
  }
  etcd_.LoseAnswers(0, false);
  Later();
  EXPECT_TRUE(IsAuthEnabled());
  EXPECT_EQ(LogIn("root", Value("a-root", "password")), "");
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
  EXPECT_THAT(RolesOf("app"), ElementsAre("reader"));
  EXPECT_THAT(UserReady("app"), StartsWith("True Kept"));
}

TEST_F(AccessTest, AnApplicationMountsOneSecretAndIsTheUser) {
  SetAuthentication(true);
  PutRole("reader");
  PutUser("app", {{"roles", {"reader"}}});
  Pass();
  EXPECT_THAT(UserReady("app"), StartsWith("True Kept"));
  const Json user = api_.Peek(resources::kEtcdUsers, {"default", "app"});
  EXPECT_EQ(kube::Text(user, "/status/secretName"), "app-connection");
  EXPECT_EQ(kube::ControllerUid(Secret("app-connection")), kube::Uid(user));
  EXPECT_EQ(Value("app-connection", "endpoints"), "https://a-client.default.svc:2379");
  EXPECT_EQ(Value("app-connection", "ca.crt"), Value("a-tls", "ca.crt"));
  EXPECT_EQ(Value("app-connection", "username"), "app");
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
  EXPECT_EQ(access::CommonNameOf(Value("app-connection", "tls.crt")), "")
      << "the certificate passes the handshake; only the password authenticates";
  EXPECT_TRUE(
      tls::IsSignedBy({"", Value("app-connection", "tls.crt")}, {"", Value("a-tls", "ca.crt")})
          .value());
}

TEST_F(AccessTest, NothingIsWrittenWhenEtcdMatchesTheSpecs) {
  SetAuthentication(true);
  PutRole("reader");
  PutUser("app", {{"roles", {"reader"}}});
  PutUser("machine", {{"clientCertificate", Json::object()}});
  Pass();
  Soon();  // the cluster records that these accounts are new
  const std::size_t writes = api_.writes().size();
  const std::uint64_t revision = etcd_.auth_revision();
  const std::size_t calls = etcd_.calls();
  const std::size_t reads = api_.reads();
  for (int i = 0; i < 10; ++i) Pass();  // other changes of the cluster
  EXPECT_EQ(etcd_.calls(), calls);
  EXPECT_LT(api_.reads(), reads + 130) << "only what caches answer in the program";
  for (int i = 0; i < 5; ++i) Later();
  EXPECT_EQ(api_.writes().size(), writes);
  EXPECT_EQ(etcd_.auth_revision(), revision);
}

// Until the change is noticed, the application is rejected or somebody else has access.
TEST_F(AccessTest, ManualChangesInEtcdAreReverted) {
  SetAuthentication(true);
  PutRole("reader");
  PutUser("app", {{"roles", {"reader"}}});
  Pass();
  const auto root = Connect("root");
  access::Accounts by_hand(*root);
  ASSERT_TRUE(by_hand.EnsureRole("reader", {}).ok());
  ASSERT_TRUE(by_hand.EnsureUser({"app", {"root"}, "x"}, false).ok());
  Soon();
  EXPECT_THAT(RolesOf("app"), ElementsAre("reader"));
  etcdserverpb::AuthRoleGetRequest request;
  request.set_role("reader");
  const auto role =
      root->Call<etcdserverpb::AuthRoleGetResponse>(etcdclient::kRoleGet, request).value();
  ASSERT_EQ(role.perm_size(), 1);
  EXPECT_EQ(role.perm(0).range_end(), "/app0");
}

// A reconcile without a login must not postpone the next password verification.
TEST_F(AccessTest, APasswordChangedInEtcdIsReverted) {
  SetAuthentication(true);
  PutUser("app");
  Pass();
  for (int i = 0; i < 3; ++i) Later();
  const auto root = Connect("root");
  access::Accounts by_hand(*root);
  ASSERT_TRUE(by_hand.EnsureUser({"app", {}, "x"}, true).ok());
  ASSERT_TRUE(by_hand.EnsureUser({"root", {"root"}, "x"}, true).ok());
  ASSERT_EQ(LogIn("app", "x"), "");
  Soon();
  Later();
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
  EXPECT_EQ(LogIn("root", Value("a-root", "password")), "");
}

// The cluster has another id afterwards, and the users and passwords of the backup.
TEST_F(AccessTest, AccountsAreReconciledImmediatelyAfterARestore) {
  SetAuthentication(true);
  PutUser("app");
  Pass();
  const auto root = Connect("root");
  access::Accounts earlier(*root);
  ASSERT_TRUE(earlier.EnsureUser({"app", {}, "an earlier password"}, true).ok());
  ASSERT_TRUE(earlier.SetAuthEnabled(false).ok());
  Pass();
  EXPECT_FALSE(IsAuthEnabled()) << "this was checked just now";
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["status"]["clusterID"] = "beef"; });
  Pass();
  EXPECT_TRUE(IsAuthEnabled());
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
}

TEST_F(AccessTest, ACertificateNamesItsUserAndIsRenewedInTime) {
  SetAuthentication(true);
  PutUser("machine", {{"name", "robot"}, {"clientCertificate", {{"duration", "30h"}}}});
  Pass();
  const std::string first = Value("machine-connection", "tls.crt");
  EXPECT_EQ(access::CommonNameOf(first), "robot");
  EXPECT_EQ(Value("machine-connection", "password"), "");
  EXPECT_THAT(RolesOf("robot"), IsEmpty());
  EXPECT_THAT(LogIn("robot", "x"), HasSubstr("no password user"));
  clock_.Advance(std::chrono::hours(18));
  Pass();
  EXPECT_EQ(Value("machine-connection", "tls.crt"), first);
  clock_.Advance(std::chrono::hours(3));
  Pass();
  EXPECT_NE(Value("machine-connection", "tls.crt"), first);
}

// During a pause the operator still renews the cluster's certificates and rotates its CA, so it
// must renew user certificates too.
TEST_F(AccessTest, APausedClusterStillRenewsTheCertificatesOfItsUsers) {
  SetAuthentication(true);
  PutUser("app", {{"rotateAfter", "2h"}});
  PutUser("machine", {{"clientCertificate", {{"duration", "30h"}}}});
  Pass();
  const std::string password = Value("app-connection", "password");
  const std::string first = Value("machine-connection", "tls.crt");
  SetPaused(true);
  PutUser("late");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"]["tls"]["caGeneration"] = 2; });
  clock_.Advance(std::chrono::hours(26));
  ASSERT_TRUE(cert_store_.Renew(api::FromJson<api::EtcdCluster>(Cluster()).value()).ok());
  Pass();
  EXPECT_NE(Value("machine-connection", "tls.crt"), first);
  EXPECT_EQ(access::CommonNameOf(Value("machine-connection", "tls.crt")), "machine");
  EXPECT_EQ(Value("app-connection", "ca.crt"), Value("a-tls", "ca.crt"));
  EXPECT_EQ(Value("app-connection", "password"), password)
      << "the password in etcd could not be changed";
  EXPECT_THAT(UserReady("app"), StartsWith("False Paused"));
  EXPECT_TRUE(Secret("late-connection").is_null()) << "etcd has no such user yet";
  SetPaused(false);
  Pass();
  EXPECT_NE(Value("app-connection", "password"), password);
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
}

// Some members may not have read the new CA before, and would refuse the user.
TEST_F(AccessTest, ANewCaSignsForUsersWhenItSignsForMembers) {
  PutUser("machine", {{"clientCertificate", {{"duration", "300h"}}}});
  Pass();
  const std::string first = Value("machine-connection", "tls.crt");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"]["tls"]["caGeneration"] = 2; });
  const auto after = [&](int hours) {
    clock_.Advance(std::chrono::hours(hours));
    EXPECT_TRUE(cert_store_.Renew(api::FromJson<api::EtcdCluster>(Cluster()).value()).ok());
    Pass();
    return Value("machine-connection", "tls.crt");
  };
  EXPECT_EQ(after(201), first) << "two thirds of its life are over, but it can wait";
  EXPECT_NE(after(25), first);
  EXPECT_TRUE(
      tls::IsSignedBy({"", Value("machine-connection", "tls.crt")}, {"", Value("a-ca", "tls.crt")})
          .value());
}

TEST_F(AccessTest, ACertificateWorksUntilEtcdHasThePassword) {
  SetAuthentication(true);
  PutUser("app", {{"clientCertificate", {{"duration", "30h"}}}});
  Pass();
  const std::string first = Value("app-connection", "tls.crt");
  SetAvailable(false);
  ChangeSpec(resources::kEtcdUsers, "app", {{"clientCertificate", nullptr}});
  clock_.Advance(std::chrono::hours(21));
  Pass();
  EXPECT_NE(Value("app-connection", "tls.crt"), first);
  EXPECT_EQ(access::CommonNameOf(Value("app-connection", "tls.crt")), "app");
  EXPECT_EQ(Value("app-connection", "password"), "");
  SetAvailable(true);
  Pass();
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
}

TEST_F(AccessTest, AUserChangesFromPasswordToCertificateAndBack) {
  SetAuthentication(true);
  PutUser("app", {{"roles", {"root"}}});
  Pass();
  ChangeSpec(resources::kEtcdUsers, "app", {{"clientCertificate", {{"duration", "30h"}}}});
  Pass();
  EXPECT_EQ(Value("app-connection", "password"), "");
  EXPECT_EQ(access::CommonNameOf(Value("app-connection", "tls.crt")), "app");
  EXPECT_THAT(LogIn("app", "x"), HasSubstr("no password user"));
  EXPECT_THAT(RolesOf("app"), ElementsAre("root"));
  ChangeSpec(resources::kEtcdUsers, "app", {{"clientCertificate", nullptr}});
  Pass();
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
  EXPECT_EQ(access::CommonNameOf(Value("app-connection", "tls.crt")), "");
}

TEST_F(AccessTest, AUserSuppliedPasswordIsKeptInSync) {
  SetAuthentication(true);
  PutUser("app", {{"passwordSecretRef", {{"name", "mine"}, {"key", "pw"}}}});
  Pass();
  EXPECT_THAT(UserReady("app"), HasSubstr("Secret mine does not exist; create it"));
  Json secret = Make(resources::kSecrets, "mine");
  secret["stringData"] = {{"pw", "one\n"}};
  api_.Put(resources::kSecrets, secret);
  Pass();
  EXPECT_THAT(UserReady("app"), HasSubstr("has a line break"));
  const auto set = [&](const char* base64) {
    api_.Mutate(resources::kSecrets, {"default", "mine"},
                [&](Json& object) { object["data"]["pw"] = base64; });
  };
  set("b25l");
  Pass();
  EXPECT_EQ(LogIn("app", "one"), "");
  EXPECT_EQ(Value("app-connection", "password"), "") << "it stays where it is";
  EXPECT_EQ(Value("app-connection", "username"), "app");
  set("dHdv");
  Soon();
  EXPECT_EQ(LogIn("app", "two"), "");
}

// etcd still has the password, so losing the password's Secret must not stop certificate renewal.
TEST_F(AccessTest, AUserWithoutItsPasswordSecretStillGetsCertificates) {
  SetAuthentication(true);
  Json secret = Make(resources::kSecrets, "mine");
  secret["stringData"] = {{"pw", "one"}};
  api_.Put(resources::kSecrets, secret);
  PutUser("app", {{"passwordSecretRef", {{"name", "mine"}, {"key", "pw"}}}});
  Pass();
  const std::string first = Value("app-connection", "tls.crt");
  ASSERT_NE(first, "");
  api_.Remove(resources::kSecrets, {"default", "mine"});
  clock_.Advance(std::chrono::hours(24 * 61));
  Pass();
  EXPECT_NE(Value("app-connection", "tls.crt"), first);
  EXPECT_THAT(UserReady("app"), StartsWith("False PasswordMissing Secret mine does not exist"));
  api_.Remove(resources::kSecrets, {"default", "a-ca"});
  clock_.Advance(std::chrono::hours(24 * 61));
  Pass();
  EXPECT_THAT(UserReady("app"), HasSubstr("Secret mine does not exist"));
  EXPECT_THAT(UserReady("app"), HasSubstr("Secret a-ca with the cluster's CA is missing"));
}

// The password in etcd is not changed before the certificate exists.
TEST_F(AccessTest, APasswordStaysWhileTheCaIsMissing) {
  SetAuthentication(true);
  PutUser("app", {{"rotateAfter", "2h"}});
  Pass();
  const std::string password = Value("app-connection", "password");
  api_.Remove(resources::kSecrets, {"default", "a-ca"});
  clock_.Advance(std::chrono::hours(24 * 61));
  Pass();
  EXPECT_THAT(UserReady("app"), StartsWith("False NoAuthority"));
  EXPECT_EQ(Value("app-connection", "password"), password);
  EXPECT_EQ(LogIn("app", password), "");
}

// A deleted Secret must come back quickly, with an event if its password changed.
TEST_F(AccessTest, ADeletedSecretIsRecreatedSoonWithAnEvent) {
  SetAuthentication(true);
  PutUser("app");
  PutUser("machine", {{"clientCertificate", Json::object()}});
  Pass();
  Pass();
  EXPECT_THAT(Events(), testing::Not(HasSubstr("SecretMadeAgain")));
  const std::string password = Value("app-connection", "password");
  EXPECT_EQ(LogIn("app", password), "");
  for (const char* name : {"app-connection", "machine-connection", "a-root"}) {
    api_.Remove(resources::kSecrets, {"default", name});
  }
  Soon();
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
  EXPECT_EQ(LogIn("root", Value("a-root", "password")), "");
  EXPECT_EQ(access::CommonNameOf(Value("machine-connection", "tls.crt")), "machine");
  EXPECT_THAT(Events(), HasSubstr("SecretMadeAgain Secret app-connection was missing and has been "
                                  "recreated with a new password"));
  EXPECT_THAT(Events(),
              HasSubstr("SecretMadeAgain Secret machine-connection was missing and has been "
                        "recreated; the credentials that applications have loaded still work"));
  EXPECT_THAT(Events(), HasSubstr("PasswordReplaced Secret a-root was missing"));
}

// etcd is not updated during a pause, so a new password would be rejected.
TEST_F(AccessTest, ADeletedSecretWithAPasswordWaitsForTheEndOfThePause) {
  SetAuthentication(true);
  PutUser("app");
  PutUser("machine", {{"clientCertificate", Json::object()}});
  Pass();
  SetPaused(true);
  for (const char* name : {"app-connection", "machine-connection"}) {
    api_.Remove(resources::kSecrets, {"default", name});
  }
  Later();
  EXPECT_FALSE(Secret("machine-connection").is_null());
  EXPECT_TRUE(Secret("app-connection").is_null());
  EXPECT_THAT(UserReady("app"), StartsWith("False Paused Secret app-connection is missing"));
  SetPaused(false);
  Pass();
  EXPECT_EQ(LogIn("app", Value("app-connection", "password")), "");
}

// The message must distinguish cert-manager from user-supplied Secrets.
TEST_F(AccessTest, ACertificateOfAUserNeedsACaOfTheOperator) {
  PutUser("machine", {{"clientCertificate", Json::object()}});
  PutUser("app");
  const auto told = [&](const Json& tls) {
    ChangeSpec(resources::kEtcdClusters, "a", {{"tls", tls}});
    Later();
    return UserReady("machine");
  };
  SetAuthentication(true);
  Pass();
  const std::string own = Value("app-connection", "tls.crt");
  cert_store_.Forget(cluster_uid_);
  EXPECT_THAT(told({{"mode", "CertManager"}, {"issuerRef", {{"name", "corp"}}}}),
              HasSubstr("gets its certificates from cert-manager"));
  EXPECT_THAT(UserReady("app"),
              HasSubstr("certificate from the issuer in the EtcdCluster's spec.tls.issuerRef"));
  EXPECT_EQ(Value("app-connection", "tls.crt"), own) << "members still trust the old CA";
  const Json secret = {{"name", "s"}};
  EXPECT_THAT(told({{"mode", "Secrets"},
                    {"issuerRef", nullptr},
                    {"secrets", {{"server", secret}, {"peer", secret}, {"client", secret}}}}),
              HasSubstr("takes its certificates from the Secrets in spec.tls.secrets"));
}

TEST_F(AccessTest, AGeneratedPasswordIsReplacedWhenItIsOld) {
  SetAuthentication(true);
  PutUser("app", {{"rotateAfter", "2h"}});
  Pass();
  const std::string first = Value("app-connection", "password");
  clock_.Advance(std::chrono::minutes(119));
  Pass();
  EXPECT_EQ(Value("app-connection", "password"), first);
  clock_.Advance(std::chrono::minutes(1));
  Pass();
  const std::string second = Value("app-connection", "password");
  EXPECT_NE(second, first);
  EXPECT_EQ(LogIn("app", second), "");
  EXPECT_NE(LogIn("app", first), "");
}

TEST_F(AccessTest, AMissingRoleIsNamedAndFoundLater) {
  PutUser("app", {{"roles", {"reader"}}});
  Pass();
  EXPECT_THAT(UserReady("app"), StartsWith("False RoleMissing the cluster has no role reader"));
  PutRole("reader");
  Pass();
  EXPECT_THAT(UserReady("app"), StartsWith("True AuthenticationOff"));
  EXPECT_THAT(RolesOf("app"), ElementsAre("reader"));
}

// The user was reconciled just before authentication was switched. Its status then described the
// old state for 30 seconds, or for five minutes after authentication was disabled.
TEST_F(AccessTest, AUsersStatusFollowsASwitchOfAuthenticationWithinSeconds) {
  PutUser("app");
  Pass();
  for (const bool on : {true, false}) {
    SetAuthentication(on);
    const auto delay = users_.Reconcile({"default", "app"}).value().after;
    ASSERT_EQ(delay, std::chrono::seconds(1));
    ASSERT_TRUE(authentication_.Reconcile({"default", "a"}).ok());
    ASSERT_EQ(IsAuthEnabled(), on);
    clock_.Advance(*delay);
    ASSERT_TRUE(users_.Reconcile({"default", "app"}).ok());
    EXPECT_THAT(UserReady("app"), StartsWith(on ? "True Kept" : "True AuthenticationOff"));
  }
}

TEST_F(AccessTest, AUserBacksOffIfAuthenticationIsNeverSwitched) {
  PutUser("app");
  SetAuthentication(true);
  int checks = 0;
  for (const auto end = clock_.WallNow() + std::chrono::minutes(5); clock_.WallNow() < end;) {
    clock_.Advance(users_.Reconcile({"default", "app"}).value().after.value());
    ++checks;
  }
  EXPECT_LT(checks, 20);
}

TEST_F(AccessTest, DeletedObjectsLeaveNothingInEtcdUnlessTheyShould) {
  PutRole("reader");
  PutUser("gone", {{"roles", {"reader"}}});
  PutUser("kept", {{"deletionPolicy", "Retain"}});
  Pass();
  for (const char* name : {"gone", "kept"}) api_.Delete(resources::kEtcdUsers, {"default", name});
  api_.Delete(resources::kEtcdRoles, {"default", "reader"});
  Pass();
  EXPECT_THAT(api_.All(resources::kEtcdUsers, "default"), IsEmpty());
  EXPECT_THAT(api_.All(resources::kEtcdRoles, "default"), IsEmpty());
  EXPECT_THAT(RolesOf("gone"), ElementsAre(kNoSuchUser));
  EXPECT_THAT(RolesOf("kept"), IsEmpty());
  EXPECT_FALSE(
      access::Accounts(*Connect("root")).EnsureUser({"x", {"reader"}, "x"}, false)->empty());
}

TEST_F(AccessTest, ADeletedUserWaitsForItsClusterUnlessThatIsDeletedToo) {
  PutUser("app");
  Pass();
  SetAvailable(false);
  api_.Delete(resources::kEtcdUsers, {"default", "app"});
  Pass();
  EXPECT_THAT(UserReady("app"), HasSubstr("the user is still in etcd"));
  api_.Remove(resources::kEtcdClusters, {"default", "a"});
  Pass();
  EXPECT_THAT(api_.All(resources::kEtcdUsers, "default"), IsEmpty());
}

TEST_F(AccessTest, DuplicateEtcdUsersAreReportedAndTheOlderWins) {
  PutUser("app");
  Pass();
  clock_.Advance(std::chrono::seconds(5));
  PutUser("second", {{"name", "app"}});
  Pass();
  EXPECT_THAT(UserReady("second"),
              HasSubstr("EtcdUser app already manages user app of this cluster"));
  api_.Delete(resources::kEtcdUsers, {"default", "second"});
  Pass();
  EXPECT_THAT(RolesOf("app"), IsEmpty()) << "the first one's user stays";
}

// The Secret of a cluster's own applications has the name that an EtcdUser "a" would use.
TEST_F(AccessTest, AForeignSecretIsNotTouched) {
  const Json before = Secret("a-connection");
  PutUser("a");
  Pass();
  EXPECT_THAT(UserReady("a"),
              HasSubstr("Secret a-connection exists and does not belong to this EtcdUser"));
  EXPECT_EQ(Secret("a-connection"), before);
}

TEST_F(AccessTest, ObstaclesAreReportedWithWhatToDo) {
  Json orphan = Make(resources::kEtcdUsers, "orphan");
  orphan["spec"]["clusterRef"]["name"] = "nowhere";
  api_.Put(resources::kEtcdUsers, orphan);
  Pass();
  EXPECT_THAT(UserReady("orphan"), HasSubstr("EtcdCluster nowhere does not exist; create it"));
  PutUser("app");
  api_.Mutate(resources::kEtcdClusters, {"default", "a"},
              [](Json& object) { object["spec"]["tls"]["mode"] = "None"; });
  Pass();
  EXPECT_THAT(UserReady("app"), StartsWith("False NotEncrypted"));
}

TEST_F(AccessTest, NoPasswordIsInAStatusOrAnEvent) {
  SetAuthentication(true);
  PutUser("app", {{"roles", {"missing"}}, {"rotateAfter", "1h"}});
  std::vector<std::string> passwords;
  for (int i = 0; i < 4; ++i) {
    Pass();
    passwords.push_back(Value("app-connection", "password"));
    clock_.Advance(std::chrono::minutes(61));
  }
  passwords.push_back(Value("a-root", "password"));
  std::string told;
  for (const auto& kind : {resources::kEtcdUsers, resources::kEtcdClusters, resources::kEvents}) {
    for (const Json& object : api_.All(kind, "")) told += object.dump();
  }
  EXPECT_THAT(told, HasSubstr("PasswordReplaced"));
  for (const std::string& password : passwords) {
    ASSERT_EQ(password.size(), 32U);
    EXPECT_THAT(told, testing::Not(HasSubstr(password)));
  }
}

}  // namespace
}  // namespace quorate::op::controllers
