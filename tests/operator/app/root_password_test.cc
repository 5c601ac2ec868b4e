// The whole operator, with a cluster that has passwords without TLS.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "foundation/base/base64.h"
#include "operator/kube/secret.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::HasSubstr;
namespace resources = kube::resources;

class RootPasswordTest : public testing::Test {
 protected:
  void SetUp() override {
    scene_.Apply(3);
    scene_.ChangeSpec([](Json& spec) {
      spec["auth"] = {{"enabled", true}, {"useRootPassword", true}};
    });
    ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  }
  void ChangePasswordInEtcd(const std::string& password) {
    etcdserverpb::AuthUserChangePasswordRequest request;
    request.set_name("root");
    request.set_password(password);
    const auto etcd = scene_.etcd.Connect({"http://a-client.default.svc:2379"}, "root");
    ASSERT_TRUE(etcd->Call<etcdserverpb::AuthUserChangePasswordResponse>(
                        etcdclient::kUserChangePassword, request, {})
                    .ok());
  }
  void ChangePasswordInSecret(const std::string& password) {
    scene_.api.Mutate(resources::kSecrets, {"default", "a-root"},
                      [&](Json& secret) { secret["data"]["password"] = EncodeBase64(password); });
  }
  std::string Status(const std::string& field) const {
    return kube::Text(scene_.Cluster(), "/status/" + field);
  }
  // Longer than the grace period of a repair.
  void ExpectLoginRefusedFor20Minutes() {
    scene_.Pass(1200);
    EXPECT_EQ(Status("phase"), "Unreachable") << scene_.Diagnostics();
    EXPECT_THAT(Status("message"), HasSubstr("Secret a-root"));
    EXPECT_THAT(Status("members/0/reason"), HasSubstr("Secret a-root"));
    EXPECT_EQ(scene_.Condition("QuorumLost"), "Unknown");
    EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(), HasSubstr("LoginRefused"));
  }
  // Returns whether the restore has reached that phase.
  bool Restore(const std::string& name, Json spec, const std::string& phase) {
    spec["clusterRef"]["name"] = "a";
    scene_.Put(resources::kEtcdRestores, name, spec);
    scene_.api.Mutate(resources::kEtcdRestores, {"default", name}, [](Json& restore) {
      restore["metadata"]["annotations"]["quorate.dev/approve"] = "a";
    });
    return scene_.Until([&] { return PhaseOf(name) == phase; });
  }
  std::string PhaseOf(const std::string& restore) const {
    return kube::Text(scene_.Get(resources::kEtcdRestores, restore), "/status/phase");
  }

  Scene scene_;
};

// The status used to say QuorumLost, although the members were serving.
TEST_F(RootPasswordTest, AWrongPasswordIsNoLostQuorumAndReplacesNoMember) {
  const auto members = scene_.Ids();
  ChangePasswordInEtcd("new");
  ExpectLoginRefusedFor20Minutes();
  ChangePasswordInSecret("new");
  EXPECT_TRUE(scene_.Until([&] { return scene_.Settled(3); }, 60)) << scene_.Diagnostics();
  EXPECT_EQ(scene_.Ids(), members);
}

TEST_F(RootPasswordTest, AMissingSecretIsNoLostQuorumButFailedNodesAre) {
  scene_.api.Delete(resources::kSecrets, {"default", "a-root"});
  ExpectLoginRefusedFor20Minutes();
  for (const Json& node : scene_.api.All(resources::kNodes, ""))
    scene_.nodes.StopNode(kube::Name(node));
  scene_.Pass(60);
  EXPECT_EQ(Status("phase"), "QuorumLost");
}

// It used to run after the next restore, and then held the restored data.
TEST_F(RootPasswordTest, TheSafetyBackupOfADeletedRestoreDoesNotStartLater) {
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
  ASSERT_TRUE(scene_.Until([&] {
    return kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/phase") == "Completed";
  }));
  ChangePasswordInEtcd("new");
  ASSERT_TRUE(scene_.Until([&] { return Status("phase") == "Unreachable"; }));
  ASSERT_TRUE(Restore("back", {{"source", {{"backupRef", {{"name", "b"}}}}}}, "SafetyBackup"));
  scene_.Pass(10);
  EXPECT_THAT(kube::Text(scene_.Get(resources::kEtcdRestores, "back"), "/status/message"),
              HasSubstr("--skip-safety-backup"));
  ASSERT_FALSE(scene_.Get(resources::kEtcdBackups, "back-before").is_null());
  scene_.api.Delete(resources::kEtcdRestores, {"default", "back"});
  ChangePasswordInSecret("new");
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); }));
  scene_.Pass(120);
  EXPECT_TRUE(scene_.Get(resources::kEtcdBackups, "back-before").is_null());
}

TEST_F(RootPasswordTest, AnUndoAcrossAPasswordChangeWaitsForTheOldPassword) {
  const std::string old = kube::SecretValue(scene_.Get(resources::kSecrets, "a-root"), "password");
  scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
  ASSERT_TRUE(Restore("back", {{"source", {{"backupRef", {{"name", "b"}}}}}}, "Completed"))
      << scene_.Diagnostics();
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  ChangePasswordInEtcd("new");
  ChangePasswordInSecret("new");
  ASSERT_TRUE(Restore("undo", {{"undo", true}}, "Restoring")) << scene_.Diagnostics();
  // It used to say QuorumLost for as long as a planned restart may take.
  EXPECT_TRUE(scene_.Until([&] { return Status("phase") == "Unreachable"; }, 60))
      << scene_.Diagnostics();
  ExpectLoginRefusedFor20Minutes();
  ChangePasswordInSecret(old);
  EXPECT_TRUE(scene_.Until([&] { return PhaseOf("undo") == "Completed"; })) << scene_.Diagnostics();
}

}  // namespace
}  // namespace quorate::op::app
