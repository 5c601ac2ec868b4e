// The whole operator, installed from a private registry with a tag or digest of its own.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/app/own_image.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using testing::HasSubstr;
namespace resources = kube::resources;

class OperatorImageTest : public testing::Test {
 protected:
  void RunOperator(const std::string& reference) {
    scene_.own_image.reference = reference;
    scene_.own_image.pull_secrets = {"regcred", "elsewhere"};
    scene_.StartOperator();
  }
  void Create(const Json& more = Json::object()) {
    Json spec = {{"replicas", 1}, {"version", QUORATE_VERSION}};
    spec["archive"]["storeRef"]["name"] = "s";
    spec.merge_patch(more);
    scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
    scene_.Put(resources::kEtcdClusters, "a", spec);
    scene_.Pass(60);
  }
  void CreateSecret() {
    scene_.api.Put(resources::kSecrets,
                   kube::MakeObject(resources::kSecrets, {"default", "regcred"}));
  }
  Json Member() const {
    return scene_.Get(resources::kPods, scene_.Names(resources::kEtcdMembers).at(0));
  }
  Json Archiver() const { return scene_.Get(resources::kPods, "a-archive"); }
  static std::string Image(const Json& pod) { return kube::Text(pod, "/spec/containers/0/image"); }
  void DeletePods() {
    for (const std::string& name : scene_.Names(resources::kPods))
      scene_.api.Delete(resources::kPods, {"default", name});
    scene_.Pass(60);
  }
  // Makes the member's pod look as release 0.4 created it for its own version.
  void RanWith(const std::string& reference, const std::string& image_id = "") {
    scene_.api.Mutate(resources::kPods, kube::RefOf(Member()), [&](Json& pod) {
      pod["metadata"]["annotations"]["quorate.dev/image-alias"] = Image(pod);
      pod["spec"]["containers"][0]["image"] = reference;
      pod["status"]["containerStatuses"][0]["imageID"] = image_id;
    });
  }
  void ExpectAfterUpgrade(const std::string& reference, const std::string& image_of_new_pods) {
    const std::string uid = kube::Uid(Member());
    RunOperator(reference);
    scene_.Pass(60);
    EXPECT_EQ(kube::Uid(Member()), uid);
    DeletePods();
    EXPECT_EQ(Image(Member()), image_of_new_pods);
    EXPECT_EQ(Image(Archiver()), image_of_new_pods);
    EXPECT_EQ(scene_.Condition("Ready"), "True") << scene_.Diagnostics();
  }
  // New pods that fail `can_pull` go to a ready node whose kubelet this function plays.
  void PullOnlyIf(bool (*can_pull)(const Json& pod)) {
    scene_.nodes.StopNode("node-5");
    scene_.api.Mutate(resources::kNodes, {"", "node-5"},
                      [](Json& node) { node["status"]["conditions"][0]["status"] = "True"; });
    scene_.after_each_second = [this, can_pull] {
      for (const Json& pod : scene_.api.All(resources::kPods, "default")) {
        const std::string node = kube::Text(pod, "/spec/nodeName");
        if (node == "node-5" && kube::IsDeleting(pod))
          scene_.api.Remove(resources::kPods, kube::RefOf(pod));
        if (!node.empty() || can_pull(pod)) continue;
        scene_.api.Mutate(resources::kPods, kube::RefOf(pod), [](Json& stuck) {
          stuck["spec"]["nodeName"] = "node-5";
          stuck["status"]["containerStatuses"][0] = {
              {"name", stuck["spec"]["containers"][0]["name"]},
              {"image", Image(stuck)},
              {"state", {{"waiting", {{"reason", "ImagePullBackOff"}}}}}};
        });
      }
    };
  }

  Scene scene_;
};

TEST_F(OperatorImageTest, AVersionKeepsTheOperatorsDigestThatItFirstRanWith) {
  CreateSecret();
  RunOperator("quorate@sha256:1");
  Create();
  EXPECT_EQ(Image(Member()), "quorate@sha256:1");
  EXPECT_EQ(Member()["spec"]["imagePullSecrets"].dump(), R"([{"name":"regcred"}])");
  ExpectAfterUpgrade("quorate:dev", "quorate@sha256:1");
  scene_.own_image.repository = "mirror/quorate";
  ExpectAfterUpgrade("mirror/quorate:dev", "mirror/quorate:dev");
}

TEST_F(OperatorImageTest, APinnedTagWinsFromTheNextPodOn) {
  RunOperator("quorate:latest");
  Create({{"image", {{"repository", "quorate"}, {"tag", QUORATE_VERSION}}}});
  EXPECT_EQ(Image(Member()), "quorate:" QUORATE_VERSION);
  RanWith("quorate:latest");
  ExpectAfterUpgrade("quorate:latest", "quorate:" QUORATE_VERSION);
}

TEST_F(OperatorImageTest, AnEarlierReleaseKeepsItsTagUntilTheMemberIsUpdated) {
  Create({{"version", "0.1.0"}, {"update", {{"policy", "Manual"}}}});
  RanWith("quorate:abc");
  ExpectAfterUpgrade("quorate:def", "quorate:abc");
  scene_.ChangeSpec([](Json& spec) { spec["version"] = "0.1.1"; });
  DeletePods();
  EXPECT_EQ(Image(Member()), "quorate:abc");
  scene_.ChangeSpec([](Json& spec) { spec["update"]["policy"] = "Auto"; });
  scene_.Pass(60);
  EXPECT_EQ(Image(Member()), "quorate:0.1.1");
}

TEST_F(OperatorImageTest, LoweringTheVersionAfterARollbackByTagDoesNotUndoTheRollback) {
  scene_.amend_answer = [](MemberReport& report) {
    if (!report.version.empty()) report.version = report.server.version = "0.2.0";
  };
  Create({{"version", "0.2.0"}});
  ASSERT_EQ(kube::Text(scene_.Cluster(), "/status/reached/version"), "0.2.0");
  scene_.amend_answer = nullptr;
  scene_.ChangeSpec([](Json& spec) { spec["image"]["tag"] = "0.1.0"; });
  scene_.Pass(60);
  ASSERT_EQ(Image(Member()), "quorate:0.1.0");
  const std::string uid = kube::Uid(Member());
  scene_.ChangeSpec([](Json& spec) { spec["version"] = "0.1.0"; });
  scene_.Pass(60);
  EXPECT_EQ(Image(Member()), "quorate:0.1.0");
  EXPECT_EQ(kube::Uid(Member()), uid);
}

TEST_F(OperatorImageTest, AClusterThatHibernatesThroughTheUpgradeKeepsItsTag) {
  Create({{"version", "0.1.0"}});
  RanWith("quorate:abc");
  scene_.Pass(15);
  scene_.Apply(0);
  scene_.Pass(60);
  scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                    [](Json& cluster) { cluster["status"]["reached"].erase("images"); });
  RunOperator("quorate:def");
  scene_.Pass(15);
  scene_.Apply(1);
  scene_.Pass(60);
  EXPECT_EQ(Image(Member()), "quorate:abc");
}

TEST_F(OperatorImageTest, ATagThatHasMovedIsPinnedToTheDigestThatRan) {
  Create({{"version", "0.1.0"}});
  RanWith("quorate:latest", "quorate@sha256:1");
  ExpectAfterUpgrade("quorate:latest", "quorate:latest@sha256:1");
}

TEST_F(OperatorImageTest, ATagThatHasMovedIsNotUsedWithoutADigest) {
  Create({{"version", "0.1.0"}});
  RanWith("quorate:latest");
  ExpectAfterUpgrade("quorate:latest", "quorate:0.1.0");
}

TEST_F(OperatorImageTest, TheDigestOfAnEarlierReleaseThatANodeHadCachedIsNotKept) {
  Create({{"version", "0.1.1"}});  // the server reports 0.1.0
  RanWith("quorate:latest", "quorate@sha256:1");
  ExpectAfterUpgrade("quorate:latest", "quorate:0.1.1");
}

TEST_F(OperatorImageTest, AStaleRecordDoesNotDowngradeAMemberThatRanTheOperatorsTag) {
  RunOperator("quorate:abc");
  Create({{"version", "0.1.0"}});
  const kube::ObjectRef member = kube::RefOf(Member());
  const Json old_records =
      scene_.Get(resources::kEtcdMembers, member.name)["metadata"]["annotations"];
  ASSERT_TRUE(old_records.contains("quorate.dev/pod-spec"));
  scene_.amend_answer = [](MemberReport& report) { report.version = QUORATE_VERSION; };
  scene_.ChangeSpec([](Json& spec) { spec["version"] = QUORATE_VERSION; });
  scene_.Pass(60);
  ASSERT_EQ(Image(Member()), "quorate:abc") << scene_.Diagnostics();
  scene_.StopOperator();
  scene_.api.Mutate(resources::kEtcdMembers, member,
                    [&](Json& object) { object["metadata"]["annotations"] = old_records; });
  scene_.api.Remove(resources::kPods, member);
  scene_.StartOperator();
  ASSERT_TRUE(scene_.Until([&] { return !Member().is_null(); }));
  EXPECT_EQ(Image(Member()), "quorate:abc");
}

TEST_F(OperatorImageTest, PinningTheVersionHealsAPodWhoseTagWasDeleted) {
  RunOperator("quorate:abc");
  Create();
  PullOnlyIf([](const Json& pod) { return Image(pod) != "quorate:abc"; });
  DeletePods();
  ASSERT_EQ(scene_.Condition("Ready"), "False");
  scene_.ChangeSpec([](Json& spec) { spec["image"]["tag"] = QUORATE_VERSION; });
  scene_.Pass(60);
  EXPECT_EQ(scene_.Condition("Ready"), "True") << scene_.Diagnostics();
}

TEST_F(OperatorImageTest, AMissingPullSecretIsNamedAndALateOneHealsThePods) {
  RunOperator("quorate:abc");
  PullOnlyIf([](const Json& pod) { return pod["spec"].contains("imagePullSecrets"); });
  const auto expect_healing = [&] {
    const std::string stuck = kube::Uid(Member());
    scene_.Pass(60);
    EXPECT_EQ(kube::Uid(Member()), stuck);
    EXPECT_THAT(kube::Text(scene_.Cluster(), "/status/message"),
                HasSubstr("the pull Secret regcred does not exist in namespace default"));
    CreateSecret();
    scene_.Pass(60);
    EXPECT_EQ(scene_.Condition("Ready"), "True") << scene_.Diagnostics();
    EXPECT_EQ(kube::Text(Archiver(), "/status/phase"), "Running");
  };
  Create();
  expect_healing();
  scene_.api.Remove(resources::kSecrets, {"default", "regcred"});
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
  scene_.Pass(20);
  EXPECT_THAT(scene_.Get(resources::kEtcdBackups, "b").dump(), HasSubstr("pull Secret regcred"));
  CreateSecret();
  EXPECT_TRUE(scene_.Until(
      [&] {
        return kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/phase") == "Completed";
      },
      120))
      << scene_.Get(resources::kEtcdBackups, "b").dump();
  scene_.api.Remove(resources::kSecrets, {"default", "regcred"});
  DeletePods();
  expect_healing();
}

TEST_F(OperatorImageTest, AnOlderPullSecretHealsThePodsOnceTheOperatorHasIt) {
  CreateSecret();
  scene_.Pass(60);
  PullOnlyIf([](const Json& pod) { return pod["spec"].contains("imagePullSecrets"); });
  Create();
  ASSERT_EQ(scene_.Condition("Ready"), "False");
  RunOperator("quorate:" QUORATE_VERSION);
  scene_.Pass(60);
  EXPECT_EQ(scene_.Condition("Ready"), "True") << scene_.Diagnostics();
  EXPECT_EQ(kube::Text(Archiver(), "/status/phase"), "Running");
}

TEST_F(OperatorImageTest, TheStatusIsWrittenWithOlderCrdsAndGetsTheImagesAfterTheirUpgrade) {
  scene_.api.SetAdmission([](const kube::Resource& /*resource*/, const Json& object) {
    return kube::Find(object, "/status/reached/images")
               ? "a: .status.reached.images: field not declared in schema"
               : "";
  });
  RunOperator("quorate:abc");
  Create();
  EXPECT_EQ(scene_.Condition("Ready"), "True") << scene_.Diagnostics();
  EXPECT_THAT(kube::TextMap(scene_.Cluster(), "/status/reached/images"), testing::IsEmpty());
  scene_.api.SetAdmission({});
  scene_.Pass(30);
  EXPECT_EQ(kube::TextMap(scene_.Cluster(), "/status/reached/images").size(), 1U);
}

TEST_F(OperatorImageTest, TheServiceAccountsPullSecretsStayAndALateOneRestartsNobody) {
  Json account = kube::MakeObject(resources::kServiceAccounts, {"default", "default"});
  account["imagePullSecrets"][0]["name"] = "team";
  scene_.api.Put(resources::kServiceAccounts, account);
  RunOperator("quorate:abc");
  Create();
  EXPECT_FALSE(Member()["spec"].contains("imagePullSecrets")) << "Kubernetes adds them";
  CreateSecret();
  ExpectAfterUpgrade("quorate:abc", "quorate:abc");
  for (const Json& pod : {Member(), Archiver()}) {
    EXPECT_EQ(pod["spec"]["imagePullSecrets"].dump(), R"([{"name":"team"},{"name":"regcred"}])");
  }
}

TEST_F(OperatorImageTest, AnotherRepositoryGetsNeitherTheTagNorTheSecrets) {
  CreateSecret();
  RunOperator("quorate:abc");
  Create({{"image", {{"repository", "quorate-fork"}}}});
  EXPECT_EQ(Image(Member()), "quorate-fork:" QUORATE_VERSION);
  EXPECT_FALSE(Member()["spec"].contains("imagePullSecrets"));
}

class RestoreImageTest : public OperatorImageTest {
 protected:
  Json RestoringPod(const std::string& version, Json spec = Json::object()) {
    RunOperator("quorate:abc");
    PullOnlyIf([](const Json& pod) { return pod["spec"]["containers"][0]["name"] != "restore"; });
    const Json source = {{"storeRef", {{"name", "s"}}}, {"path", "default/a"}, {"newest", true}};
    spec["version"] = version;
    spec["bootstrap"]["restore"] = source;
    Create(spec);
    EXPECT_EQ(Image(Member()), "quorate:abc");
    return Member();
  }
};

TEST_F(RestoreImageTest, TheServersOwnImageRestoresInQuoratesFormat) {
  EXPECT_THAT(RestoringPod(QUORATE_VERSION).dump(), HasSubstr("QUORATE_DATABASE_FORMAT"));
}

TEST_F(RestoreImageTest, EtcdGetsItsOwnFormatEvenFromAnImageWithBothServers) {
  const Json etcd = {{"server", "Etcd"}, {"image", {{"repository", "quorate"}, {"tag", "abc"}}}};
  EXPECT_THAT(RestoringPod("3.6.4", etcd).dump(),
              testing::Not(HasSubstr("QUORATE_DATABASE_FORMAT")));
}

TEST_F(RestoreImageTest, AnOlderServerGetsEtcdsFormat) {
  EXPECT_THAT(RestoringPod("0.3.0").dump(), testing::Not(HasSubstr("QUORATE_DATABASE_FORMAT")));
}

TEST_F(OperatorImageTest, OnlyAPodThatServesClientsDelaysItsShutdown) {
  PullOnlyIf([](const Json& /*pod*/) { return false; });
  Create();
  EXPECT_THAT(Member().dump(), HasSubstr(R"(SHUTDOWN_DELAY","value":"0s")"));
  PullOnlyIf([](const Json& /*pod*/) { return true; });
  DeletePods();
  EXPECT_THAT(Member().dump(), HasSubstr(R"(SHUTDOWN_DELAY","value":"2s")"));
}

TEST(ReadOwnImageTest, ThePodsRepositoryReplacesOnlyThePlaceholder) {
  const Json pod = Json::parse(R"({"spec": {"serviceAccountName": "op",
      "containers": [{"name": "operator", "image": "r:5000/q:abc"}, {"name": "x", "image": "y"}],
      "imagePullSecrets": [{"name": "op-dockercfg-x1"}, {"name": "regcred"}, {}]}})");
  EXPECT_EQ(ReadOwnImage(pod, config::kPlaceholderRepository).repository, "r:5000/q");
  const auto own = ReadOwnImage(pod, "other");
  EXPECT_EQ(own.repository, "other");
  EXPECT_EQ(own.reference, "r:5000/q:abc");
  EXPECT_THAT(own.pull_secrets, testing::ElementsAre("regcred"));
}

TEST(ReadOwnImageTest, AWebhookThatRewritesTheImageDoesNotHideItsTag) {
  Json pod = Json::parse(R"({"metadata": {"annotations": {"quorate.dev/image-alias": "r/q:abc"}},
      "spec": {"containers": [{"name": "operator", "image": "cache/r/q:abc"}]}})");
  EXPECT_EQ(ReadOwnImage(pod, "r/q").reference, "r/q:abc");
  pod["spec"]["containers"][0]["image"] = "fork/q:other";
  EXPECT_EQ(ReadOwnImage(pod, "r/q").reference, "fork/q:other");
}

}  // namespace
}  // namespace quorate::op::app
