// A new cluster that is restored from a store, in a namespace that has nothing else.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <string>
#include <vector>

#include "foundation/base/base64.h"
#include "operator/kube/resource.h"
#include "operator/kube/secret.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
using ::testing::Not;
namespace resources = kube::resources;

class RebuildTest : public testing::Test {
 protected:
  RebuildTest() {
    Json store = kube::MakeObject(resources::kEtcdBackupStores, {"db", "s"});
    store["spec"]["pvc"]["claimName"] = "backups";
    cluster_.api.Put(resources::kEtcdBackupStores, store);
    Patch(R"({"version": "0.7.0", "bootstrap": {"adopt": false,
              "restore": {"storeRef": {"name": "s"}, "path": "old/a/uid/monday"}}})");
    cluster_.nodes.run_restore = [this](const Json& pod) {
      if (restores_.empty() || kube::Uid(restores_.back().pod) != kube::Uid(pod))
        restores_.push_back({pod, RootPassword()});
      return restore_exit_;
    };
  }

  void Patch(const char* patch) {
    cluster_.ChangeSpec([&](Json& spec) { spec.merge_patch(Json::parse(patch)); });
  }
  void UsePasswords() { Patch(R"({"auth": {"enabled": true, "useRootPassword": true}})"); }
  void AwaitHandover() {
    Patch(R"({"bootstrap": {"handover": "spring", "restore": {"path": "old/a", "newest": true}}})");
    restore_exit_ = {-1, ""};
  }
  void SupplyRootPassword(const std::string& password) {
    cluster_.api.Remove(resources::kSecrets, {"db", "a-root"});
    Json secret = kube::MakeObject(resources::kSecrets, {"db", "a-root"});
    secret["data"]["password"] = EncodeBase64(password);
    cluster_.api.Put(resources::kSecrets, secret);
  }
  std::string RootPassword() const {
    const Json secret = cluster_.api.Peek(resources::kSecrets, {"db", "a-root"});
    return secret.is_null() ? "" : kube::SecretValue(secret, "password");
  }
  void Pass(int times) {
    for (int i = 0; i < times; ++i) cluster_.Pass();
  }
  testing::AssertionResult HasStartedRestores(std::size_t count) {
    Pass(30);
    return testing::AssertionResult(restores_.size() == count)
           << restores_.size() << " restores: " << cluster_.Trouble();
  }
  std::string LastRestorePod() const { return restores_.back().pod.dump(); }
  std::string StalledMessage() {
    for (const Json& condition : cluster_.Status().value("conditions", Json::array())) {
      if (condition["type"] == "Stalled") return kube::Text(condition, "/message");
    }
    return "";
  }

  struct StartedRestore {
    Json pod;
    std::string password;  // in the root Secret at that time
  };

  OperatedCluster cluster_{1, 1};
  std::vector<StartedRestore> restores_;
  sim::EtcdServers::Exit restore_exit_;
};

// The operator used to wait forever for the password that it had generated for the lost cluster.
TEST_F(RebuildTest, WithoutTlsTheRestoreSetsANewlyGeneratedRootPassword) {
  UsePasswords();
  ASSERT_TRUE(HasStartedRestores(1));
  ASSERT_NE(restores_[0].password, "");
  EXPECT_EQ(restores_[0].password, RootPassword());
  EXPECT_THAT(LastRestorePod(), HasSubstr("QUORATE_SET_ROOT_PASSWORD"));
  EXPECT_THAT(LastRestorePod(), HasSubstr(R"("key":"password","name":"a-root")"));
  EXPECT_THAT(LastRestorePod(), Not(HasSubstr(RootPassword())));
}

TEST_F(RebuildTest, ASuppliedRootPasswordIsSetOnceItIsUsable) {
  UsePasswords();
  SupplyRootPassword("mine\n");
  ASSERT_TRUE(HasStartedRestores(0));
  EXPECT_THAT(kube::Text(cluster_.Status(), "/message"), HasSubstr("a-root has a line break"));
  SupplyRootPassword("mine");
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_EQ(restores_[0].password, "mine");
}

TEST_F(RebuildTest, ATargetThatWaitsGetsARootPasswordThatIsCopiedLate) {
  UsePasswords();
  AwaitHandover();
  ASSERT_TRUE(HasStartedRestores(1));
  SupplyRootPassword("of the source");
  ASSERT_TRUE(HasStartedRestores(2));
  EXPECT_EQ(restores_[1].password, "of the source");
}

TEST_F(RebuildTest, ARestoreThatFindsAuthenticationIsRepeatedWhenTheSpecAllowsALogin) {
  restore_exit_ = {1, R"({"ok":false,"reason":"RootPasswordMismatch","message":"no"})"};
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_THAT(LastRestorePod(), HasSubstr("QUORATE_CHECK_ROOT_PASSWORD"));
  EXPECT_EQ(RootPassword(), "");
  UsePasswords();
  ASSERT_TRUE(HasStartedRestores(2));
  EXPECT_THAT(LastRestorePod(), HasSubstr("QUORATE_SET_ROOT_PASSWORD"));
}

TEST_F(RebuildTest, AnOlderImageGetsNoRootPasswordThatItCouldNotSet) {
  UsePasswords();
  Patch(R"({"image": {"tag": "0.6.0"}})");
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_THAT(LastRestorePod(), Not(HasSubstr("ROOT_PASSWORD")));
  EXPECT_EQ(RootPassword(), "");
}

TEST_F(RebuildTest, WithTlsTheRestoreNeedsNoRootPassword) {
  UsePasswords();
  Patch(R"({"tls": {"mode": "SelfSigned"}})");
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_THAT(LastRestorePod(), Not(HasSubstr("ROOT_PASSWORD")));
}

class RefusedMemberTest : public RebuildTest {
 protected:
  RefusedMemberTest() {
    AwaitHandover();
    cluster_.api.SetAdmission([](const kube::Resource& resource, const Json& object) {
      const bool is_refused =
          resource == resources::kPods && kube::Find(object, "/spec/containers/1") != nullptr;
      return is_refused ? "violates PodSecurity" : "";
    });
  }
  void AddSidecar() {
    Patch(R"({"pod": {"spec": {"containers": [{"name": "sidecar", "image": "own"}]}}})");
  }
};

// The restore pod used to leave its receipt, after which neither side of the move served.
TEST_F(RefusedMemberTest, ATargetTakesNoHandoverUntilKubernetesAcceptsItsMember) {
  AddSidecar();
  ASSERT_TRUE(HasStartedRestores(0));
  EXPECT_THAT(StalledMessage(), HasSubstr("violates PodSecurity"));
  Patch(R"({"pod": null})");
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_EQ(StalledMessage(), "");
}

TEST_F(RefusedMemberTest, ATargetStopsWaitingIfItsMemberChangesAndIsRefused) {
  ASSERT_TRUE(HasStartedRestores(1));
  AddSidecar();
  ASSERT_TRUE(HasStartedRestores(1));
  EXPECT_THAT(cluster_.MemberNames(), testing::IsEmpty());
  EXPECT_THAT(StalledMessage(), HasSubstr("violates PodSecurity"));
}

}  // namespace
}  // namespace quorate::op::act
