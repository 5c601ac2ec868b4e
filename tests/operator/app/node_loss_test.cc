// The whole operator when a node stops under a pod that is not a voter's.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "operator/api/names.h"
#include "tests/operator/app/scene.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
namespace resources = kube::resources;

class NodeLossTest : public testing::Test {
 protected:
  void SetUp() override {
    scene_.Apply(3);
    ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
    scene_.Put(resources::kEtcdBackupStores, "s", {{"pvc", {{"claimName", "backups"}}}});
    SetAccessMode("ReadWriteMany");
  }
  void SetAccessMode(const std::string& mode) {
    Json claim = kube::MakeObject(resources::kPersistentVolumeClaims, {"default", "backups"});
    claim["spec"]["accessModes"] = {mode};
    scene_.api.Remove(resources::kPersistentVolumeClaims, kube::RefOf(claim));
    scene_.api.Put(resources::kPersistentVolumeClaims, claim);
  }
  std::string NodeOf(const std::string& pod) const {
    return kube::Text(scene_.Get(resources::kPods, pod), "/spec/nodeName");
  }
  bool Runs(const std::string& pod) const {
    const Json object = scene_.Get(resources::kPods, pod);
    return kube::Text(object, "/status/phase") == "Running" && !kube::IsDeleting(object);
  }
  // Returns the archiver's node.
  std::string StartArchive() {
    scene_.ChangeSpec([](Json& spec) { spec["archive"]["storeRef"]["name"] = "s"; });
    EXPECT_TRUE(scene_.Until([&] { return Runs("a-archive"); }));
    scene_.Pass(60);
    return NodeOf("a-archive");
  }
  // Returns the name of the backup's pod, which never ends on its first node.
  std::string StartEndlessBackup() {
    scene_.nodes.run_job = [this, usual = scene_.nodes.run_job](const Json& pod) {
      if (kube::Label(pod, "quorate.dev/backup") != "b") return usual(pod);
      if (backup_.empty()) std::tie(backup_, backup_node_) = PlaceOf(pod);
      return PlaceOf(pod).second == backup_node_ ? std::nullopt : usual(pod);
    };
    scene_.Put(resources::kEtcdBackups, "b",
               {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
    EXPECT_TRUE(scene_.Until([&] { return !backup_.empty(); }));
    return backup_;
  }
  static std::pair<std::string, std::string> PlaceOf(const Json& pod) {
    return {kube::Name(pod), kube::Text(pod, "/spec/nodeName")};
  }
  std::vector<std::string> Warnings(const std::string& reason) const {
    std::vector<std::string> notes;
    for (const Json& event : scene_.api.All(resources::kEvents, "default")) {
      if (event["reason"] == reason && event["type"] == "Warning")
        notes.push_back(kube::Text(event, "/note"));
    }
    return notes;
  }

  std::string Message() const { return kube::Text(scene_.Cluster(), "/status/message"); }
  std::string BackupProblem() const {
    const Json cluster = scene_.Cluster();
    for (const Json& condition : cluster["status"]["conditions"]) {
      if (condition["type"] == "BackupHealthy" && condition["status"] == "False")
        return kube::Text(condition, "/message");
    }
    return "";
  }
  void Reboot(const std::string& node, int seconds) {
    scene_.nodes.StopNode(node);
    scene_.Pass(seconds);
    scene_.nodes.StartNode(node);
  }
  void RebootOften(const std::string& node) {
    for (int reboots = 0; reboots < 6; ++reboots) {
      Reboot(node, 10);
      ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
    }
  }

  void CrashOnUnreadyNode(const std::string& node) {
    RebootOften(node);
    Reboot(node, 10);
    scene_.api.Mutate(resources::kNodes, {"", node},
                      [&](Json& object) { object["status"]["conditions"][0]["status"] = "False"; });
    scene_.etcd.broken_version = "0.1.0";
  }

  Scene scene_;
  std::string backup_;
  std::string backup_node_;
};

TEST_F(NodeLossTest, TheArchiveContinuesOnAnotherNodeAndAShortOutageReplacesNoMember) {
  const std::string node = StartArchive();
  const auto members = scene_.Ids();
  scene_.nodes.StopNode(node);
  ASSERT_TRUE(scene_.Until([&] { return Runs("a-archive") && NodeOf("a-archive") != node; }, 10));
  scene_.Pass(60);
  EXPECT_THAT(Warnings("NodeLost"), ElementsAre(HasSubstr(node)));
  const std::string successor = kube::Uid(scene_.Get(resources::kPods, "a-archive"));
  scene_.nodes.StartNode(node);
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  EXPECT_EQ(scene_.Ids(), members);
  EXPECT_EQ(kube::Uid(scene_.Get(resources::kPods, "a-archive")), successor);
}

TEST_F(NodeLossTest, ACrashLoopGetsItsGracePeriodAfterTheNodeHasReturned) {
  const auto members = scene_.Ids();
  const std::string member = members.begin()->first;
  RebootOften(NodeOf(member));
  Reboot(NodeOf(member), 600);
  scene_.etcd.broken_version = "0.1.0";
  scene_.Pass(60);
  ASSERT_EQ(scene_.Ids(), members) << scene_.Diagnostics();
  EXPECT_TRUE(scene_.Until([&] { return !scene_.Ids().contains(member); }, 300))
      << scene_.Diagnostics();
}

TEST_F(NodeLossTest, ACrashLoopOnANodeThatStaysUnreadyIsRepairedAfterNodeLossAfter) {
  const auto members = scene_.Ids();
  const std::string member = members.begin()->first;
  CrashOnUnreadyNode(NodeOf(member));
  scene_.Pass(840);
  ASSERT_EQ(scene_.Ids(), members) << scene_.Diagnostics();
  EXPECT_TRUE(scene_.Until([&] { return !scene_.Ids().contains(member); }, 120))
      << scene_.Diagnostics();
}

TEST_F(NodeLossTest, ACrashLoopOnAnUnreadyNodeIsLeftAloneIfNodeLossAfterIsZero) {
  scene_.ChangeSpec([](Json& spec) { spec["repair"]["nodeLossAfter"] = "0s"; });
  const auto members = scene_.Ids();
  CrashOnUnreadyNode(NodeOf(members.begin()->first));
  scene_.Pass(1200);
  EXPECT_EQ(scene_.Ids(), members) << scene_.Diagnostics();
}

TEST_F(NodeLossTest, ALongRebootUnderTheFirstUpdatedMemberRollsNothingBack) {
  std::map<std::string, std::string> pods;
  for (const auto& [member, id] : scene_.Ids())
    pods[member] = kube::Uid(scene_.Get(resources::kPods, member));
  scene_.ChangeSpec([](Json& spec) { spec["resources"]["requests"]["cpu"] = "123m"; });
  std::string node;
  ASSERT_TRUE(scene_.Until([&] {
    for (const auto& [member, uid] : pods) {
      if (kube::Uid(scene_.Get(resources::kPods, member)) != uid) node = NodeOf(member);
    }
    return !node.empty();
  }));
  Reboot(node, 700);
  scene_.api.Mutate(resources::kNodes, {"", node}, [&](Json& object) {
    object["status"]["conditions"][0]["status"] = "False";  // its network is not ready yet
  });
  scene_.etcd.broken_version = "0.1.0";
  scene_.Pass(90);
  scene_.nodes.StartNode(node);
  scene_.Pass(20);
  scene_.etcd.broken_version.clear();
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  for (const auto& [member, uid] : pods) {
    EXPECT_EQ(kube::Text(scene_.Get(resources::kPods, member),
                         "/spec/containers/0/resources/requests/cpu"),
              "123m");
  }
}

TEST(FirstMemberTest, ItsFailedNodeIsReportedWithTheRemedy) {
  Scene scene;
  scene.Apply(3);
  std::string node;
  ASSERT_TRUE(scene.Until([&] {
    for (const Json& pod : scene.api.All(resources::kPods, "default"))
      node = kube::Text(pod, "/spec/nodeName");
    return !node.empty();
  }));
  scene.nodes.StopNode(node);
  scene.Pass(60);
  EXPECT_THAT(kube::Text(scene.Cluster(), "/status/message"), HasSubstr("delete node " + node));
}

TEST_F(NodeLossTest, ARepairIsNotCalledScalingWhenTheNodeOfTheNewMemberFailsToo) {
  for (const char* node : {"spare-1", "spare-2"}) scene_.nodes.AddNode(node);
  const std::vector<std::string> before = scene_.Names(resources::kEtcdMembers);
  std::set<std::string> summaries;
  scene_.after_each_second = [&] {
    summaries.insert(kube::Text(scene_.Cluster(), "/status/summary"));
  };
  scene_.nodes.StopNode(NodeOf(before.front()));
  std::string learner;
  ASSERT_TRUE(scene_.Until(
      [&] {
        for (const std::string& member : scene_.Names(resources::kEtcdMembers)) {
          if (std::ranges::count(before, member) == 0) learner = member;
        }
        return !learner.empty() && !NodeOf(learner).empty();
      },
      3000));
  scene_.nodes.StopNode(NodeOf(learner));
  scene_.Pass(1200);
  EXPECT_EQ(scene_.Ids().size(), 3U) << scene_.Diagnostics();
  EXPECT_FALSE(scene_.Ids().contains(learner));
  EXPECT_THAT(summaries, testing::Each(testing::Not(HasSubstr("ScalingUp"))));
}

TEST_F(NodeLossTest, AnArchiverThatWasEvictedWhileTheOperatorWasDownIsReplaced) {
  const std::string node = StartArchive();
  scene_.StopOperator();
  scene_.nodes.StopNode(node);
  scene_.api.Delete(resources::kPods, {"default", "a-archive"});
  scene_.nodes.Tick();
  ASSERT_TRUE(kube::IsDeleting(scene_.Get(resources::kPods, "a-archive")));
  scene_.StartOperator();
  EXPECT_TRUE(scene_.Until([&] { return Runs("a-archive") && NodeOf("a-archive") != node; }, 10));
}

TEST_F(NodeLossTest, TheFailureOfAnotherNodeLeavesTheArchiverAlone) {
  const std::string node = StartArchive();
  const std::string archiver = kube::Uid(scene_.Get(resources::kPods, "a-archive"));
  scene_.nodes.StopNode(node == "node-1" ? "node-2" : "node-1");
  scene_.Pass(120);
  EXPECT_EQ(kube::Uid(scene_.Get(resources::kPods, "a-archive")), archiver);
  EXPECT_THAT(Warnings("NodeLost"), IsEmpty());
}

TEST_F(NodeLossTest, AnArchiverWithASingleNodeVolumeStaysAndSaysWhy) {
  SetAccessMode("ReadWriteOnce");
  const std::string node = StartArchive();
  scene_.nodes.StopNode(node);
  scene_.Pass(120);
  EXPECT_EQ(NodeOf("a-archive"), node);
  EXPECT_THAT(Warnings("NodeLost"), ElementsAre(HasSubstr("PVC backups is not ReadWriteMany")));
  EXPECT_THAT(kube::Text(scene_.Cluster(), "/status/summary"), HasSubstr("BackupsFailing"));
  EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(),
              HasSubstr("the archive has stopped, because node " + node));
}

TEST_F(NodeLossTest, NothingIsRemovedWhileNoNodeIsReady) {
  const std::string node = StartArchive();
  for (const Json& one : scene_.api.All(resources::kNodes, ""))
    scene_.nodes.StopNode(kube::Name(one));
  scene_.Pass(120);
  EXPECT_EQ(NodeOf("a-archive"), node);
}

TEST_F(NodeLossTest, NobodyIsToldToDeleteANodeWhileNoneIsReady) {
  SetAccessMode("ReadWriteOnce");
  StartEndlessBackup();
  for (const Json& one : scene_.api.All(resources::kNodes, ""))
    scene_.nodes.StopNode(kube::Name(one));
  scene_.Pass(120);
  EXPECT_THAT(kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/message"),
              testing::EndsWith("has failed"));
}

TEST_F(NodeLossTest, ABackupThatCannotMoveIsReportedWithItsRemedy) {
  SetAccessMode("ReadWriteOnce");
  const std::string node = NodeOf(StartEndlessBackup());
  scene_.nodes.StopNode(node);
  scene_.Pass(180);
  EXPECT_THAT(BackupProblem(), testing::AllOf(HasSubstr("backup b is stuck"),
                                              HasSubstr("kubectl delete node " + node)));
}

TEST_F(NodeLossTest, ABackupNamesItsFailedNodeWhileItsPvcCannotBeRead) {
  const std::string node = NodeOf(StartEndlessBackup());
  scene_.api.Inject(
      {.method = "GET", .target_part = "persistentvolumeclaims/backups", .times = 1'000'000});
  scene_.nodes.StopNode(node);
  scene_.Pass(180);
  EXPECT_THAT(kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/message"),
              HasSubstr("node " + node + " of pod"));
}

TEST_F(NodeLossTest, ABackupWhosePodFindsNoNodeIsReportedButASlowOneIsNot) {
  const auto cordon = [&](bool cordoned) {
    for (const Json& node : scene_.api.All(resources::kNodes, ""))
      scene_.nodes.Cordon(kube::Name(node), cordoned);
  };
  scene_.nodes.run_job = [usual = scene_.nodes.run_job](const Json& pod) {
    return kube::Label(pod, "quorate.dev/backup") == "b" ? std::nullopt : usual(pod);
  };
  scene_.Pass(30);
  cordon(true);
  scene_.Put(resources::kEtcdBackups, "b",
             {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
  scene_.Pass(280);
  EXPECT_EQ(BackupProblem(), "");
  scene_.Pass(120);
  EXPECT_THAT(BackupProblem(), HasSubstr("pod b-1 does not start"));
  cordon(false);
  scene_.Pass(600);
  ASSERT_TRUE(Runs("b-1"));
  EXPECT_EQ(BackupProblem(), "");
}

TEST_F(NodeLossTest, ABackupThatARebootEndsSaysSo) {
  const std::string pod = StartEndlessBackup();
  scene_.api.Mutate(resources::kPods, {"default", pod}, [](Json& object) {
    object["status"]["phase"] = "Failed";
    Json& container = object["status"]["containerStatuses"][0];
    container["name"] = "backup";
    container["state"] = {
        {"terminated", {{"exitCode", 137}, {"reason", "ContainerStatusUnknown"}}}};
  });
  scene_.Pass(2);
  EXPECT_THAT(kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/message"),
              HasSubstr("stopped with its node " + backup_node_));
}

TEST_F(NodeLossTest, ABackupCompletesOnAnotherNode) {
  scene_.nodes.StopNode(NodeOf(StartEndlessBackup()));
  EXPECT_TRUE(scene_.Until(
      [&] {
        return kube::Text(scene_.Get(resources::kEtcdBackups, "b"), "/status/phase") == "Completed";
      },
      60));
}

// The pod cannot be removed, and no kubelet enforces its deadline.
TEST_F(NodeLossTest, TheDeadlineEndsAnAttemptThatStaysOnItsNode) {
  SetAccessMode("ReadWriteOnce");
  const std::string node = NodeOf(StartEndlessBackup());
  const auto field = [&](const char* pointer) {
    return kube::Text(scene_.Get(resources::kEtcdBackups, "b"), pointer);
  };
  scene_.nodes.StopNode(node);
  scene_.Pass(400);
  EXPECT_THAT(field("/status/message"), HasSubstr("node " + node));
  scene_.clock().Advance(std::chrono::minutes(26));
  EXPECT_TRUE(scene_.Until([&] { return field("/status/podName") == "b-2"; }, 60))
      << field("/status/message");
}

TEST_F(NodeLossTest, AScheduleGoesOnAfterItsRunHasLostItsNode) {
  std::string lost;
  scene_.nodes.run_job = [&, usual = scene_.nodes.run_job](const Json& pod) {
    if (!kube::Name(pod).starts_with("often-")) return usual(pod);
    if (lost.empty()) lost = PlaceOf(pod).second;
    return PlaceOf(pod).second == lost ? std::nullopt : usual(pod);
  };
  scene_.Put(
      resources::kEtcdBackupSchedules, "often",
      {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}, {"schedule", "* * * * *"}});
  ASSERT_TRUE(scene_.Until([&] { return !lost.empty(); }));
  scene_.nodes.StopNode(lost);
  scene_.Pass(200);
  const auto backups = scene_.api.All(resources::kEtcdBackups, "default");
  EXPECT_GE(std::ranges::count(backups, "Completed",
                               [](const Json& one) { return kube::Text(one, "/status/phase"); }),
            3);
}

TEST_F(NodeLossTest, APodThatWritesKeysStaysUntilItsDeadline) {
  scene_.Put(resources::kEtcdRestores, "r", {{"clusterRef", {{"name", "none"}}}, {"undo", true}});
  const Json owner = scene_.Get(resources::kEtcdRestores, "r");
  Json pod = kube::MakeObject(resources::kPods, {"default", "r-put-back"});
  pod["metadata"]["labels"] = {{"app.kubernetes.io/managed-by", api::kManagedBy},
                               {"app.kubernetes.io/component", "backup"}};
  pod["metadata"]["ownerReferences"] = {kube::OwnerReference(resources::kEtcdRestores, owner)};
  pod["spec"] = {{"activeDeadlineSeconds", 600}, {"containers", {{{"name", "archive"}}}}};
  scene_.api.Put(resources::kPods, pod);
  ASSERT_TRUE(scene_.Until([&] { return Runs("r-put-back"); }));
  scene_.nodes.StopNode(NodeOf("r-put-back"));
  scene_.Pass(600);
  EXPECT_TRUE(Runs("r-put-back"));
  EXPECT_TRUE(
      scene_.Until([&] { return scene_.Get(resources::kPods, "r-put-back").is_null(); }, 180));
}

TEST_F(NodeLossTest, ALearnerIsReplacedAtOnce) {
  const std::vector<std::string> before = scene_.Names(resources::kEtcdMembers);
  scene_.Apply(4);
  std::string node;
  ASSERT_TRUE(scene_.Until([&] {
    for (const std::string& member : scene_.Names(resources::kEtcdMembers)) {
      if (std::ranges::count(before, member) == 0) node = NodeOf(member);
    }
    return !node.empty();
  }));
  scene_.nodes.StopNode(node);
  EXPECT_TRUE(scene_.Until([&] { return scene_.Condition("Ready") == "True"; }, 120))
      << scene_.Diagnostics();
  EXPECT_EQ(kube::Number(scene_.Cluster(), "/status/voters"), 4);
  EXPECT_EQ(scene_.Violations(), "");
}

TEST_F(NodeLossTest, ADeletionNamesTheNodeThatItWaitsFor) {
  const std::string node = NodeOf(scene_.Names(resources::kEtcdMembers).front());
  scene_.nodes.StopNode(node);
  scene_.api.Delete(resources::kEtcdClusters, Scene::kRef);
  scene_.Pass(120);
  EXPECT_THAT(kube::Text(scene_.Cluster(), "/status/message"), HasSubstr("delete node " + node));
}

// As when a namespace's administrator has installed the operator.
class ForbiddenNodesTest : public NodeLossTest {
 protected:
  void SetUp() override {
    scene_.StopOperator();
    for (const char* kind : {"/nodes", "/persistentvolumes/", "/storageclasses"}) {
      scene_.api.Inject(
          {.target_part = kind, .status = 403, .times = 1'000'000, .reason = "Forbidden"});
    }
    scene_.StartOperator();
    NodeLossTest::SetUp();
    member_ = scene_.Ids().rbegin()->first;
    node_ = NodeOf(member_);
  }
  void ForceDelete(const std::string& pod) {
    scene_.api.Remove(resources::kPods, {"default", pod});
  }

  std::string member_;
  std::string node_;
};

TEST_F(ForbiddenNodesTest, TheStatusSaysSoUntilThePermissionIsGranted) {
  EXPECT_EQ(scene_.Condition("NodesUnknown"), "True");
  EXPECT_EQ(kube::Text(scene_.Cluster(), "/status/summary"), "Ready");
  scene_.api.ClearFaults();
  EXPECT_TRUE(scene_.Until([&] { return scene_.Condition("NodesUnknown").empty(); }));
}

TEST_F(ForbiddenNodesTest, RebootsAreNotCountedAsCrashes) {
  const auto members = scene_.Ids();
  const std::string member = members.begin()->first;
  RebootOften(NodeOf(member));
  Reboot(NodeOf(member), 600);
  scene_.Pass(120);
  EXPECT_EQ(scene_.Ids(), members) << scene_.Diagnostics();
  EXPECT_EQ(kube::Number(scene_.Get(resources::kPods, member),
                         "/status/containerStatuses/0/restartCount"),
            7);
}

TEST_F(ForbiddenNodesTest, AShortRebootUnderACanaryThatHasServedForLongRollsNothingBack) {
  const auto updated = [&] {
    std::vector<std::string> names;
    for (const auto& [member, id] : scene_.Ids()) {
      const Json pod = scene_.Get(resources::kPods, member);
      if (kube::Text(pod, "/spec/containers/0/resources/requests/cpu") == "123m")
        names.push_back(member);
    }
    return names;
  };
  scene_.ChangeSpec([](Json& spec) {
    spec["update"]["canary"] = "2h";
    spec["resources"]["requests"]["cpu"] = "123m";
  });
  scene_.Pass(1200);
  const std::vector<std::string> canary = updated();
  ASSERT_EQ(canary.size(), 1U) << scene_.Diagnostics();
  Reboot(NodeOf(canary.front()), 60);
  scene_.Pass(120);
  EXPECT_EQ(updated(), canary) << scene_.Diagnostics();
}

TEST_F(ForbiddenNodesTest, OnlyTheUserReplacesTheMemberOfAFailedNode) {
  scene_.ChangeSpec([](Json& spec) { spec["repair"]["nodeLossAfter"] = "1m"; });
  const auto members = scene_.Ids();
  scene_.nodes.StopNode(node_);
  scene_.Pass(290);
  EXPECT_EQ(scene_.Ids(), members);
  EXPECT_THAT(Message(), HasSubstr("may not read Nodes"));
  ASSERT_THAT(Message(), HasSubstr("delete pvc " + member_ + "-data"));
  scene_.api.Delete(resources::kPods, {"default", member_});  // Kubernetes evicts it
  scene_.Pass(900);
  EXPECT_EQ(scene_.Ids(), members);
  EXPECT_THAT(Message(), HasSubstr("delete pod " + member_ + " --force"));
  scene_.api.Delete(resources::kPersistentVolumeClaims, {"default", member_ + "-data"});
  ASSERT_TRUE(scene_.Until([&] { return !scene_.Ids().contains(member_); })) << Message();
  scene_.Pass(120);
  EXPECT_EQ(scene_.Ids().size(), 3U) << Message();
  EXPECT_THAT(Message(), HasSubstr("delete pod " + member_ + " --force"));
  ForceDelete(member_);
  EXPECT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  EXPECT_EQ(scene_.Violations(), "");
}

TEST_F(ForbiddenNodesTest, AVolumeDoesNotCountAsLostWhileItsNodeIsAway) {
  const auto members = scene_.Ids();
  scene_.nodes.RemoveNode(node_);
  scene_.Pass(1200);
  EXPECT_EQ(scene_.Ids(), members);
  EXPECT_THAT(Message(), HasSubstr("may not read Nodes"));
  scene_.nodes.AddNode(node_);
  ASSERT_TRUE(scene_.Until([&] { return scene_.Settled(3); })) << scene_.Diagnostics();
  EXPECT_EQ(scene_.Ids(), members);
}

TEST_F(ForbiddenNodesTest, TheStatusLeadsToARecoveryAfterTheLossOfTwoNodes) {
  const std::vector<std::string> lost = {scene_.Ids().begin()->first, member_};
  for (const std::string& member : lost) scene_.nodes.StopNode(NodeOf(member));
  scene_.Pass(900);
  EXPECT_EQ(kube::Text(scene_.Cluster(), "/status/choices/0/action"), "");
  ASSERT_THAT(Message(), HasSubstr("delete its member's PVC, and then its pod with --force"));
  for (const std::string& member : lost) {
    scene_.api.Delete(resources::kPersistentVolumeClaims, {"default", member + "-data"});
    ForceDelete(member);
  }
  EXPECT_TRUE(scene_.Until([&] {
    return kube::Text(scene_.Cluster(), "/status/choices/0/action") == "Recover";
  })) << Message();
}

TEST_F(ForbiddenNodesTest, ALearnerOnAFailedNodeIsReportedWithItsRemedy) {
  const std::vector<std::string> before = scene_.Names(resources::kEtcdMembers);
  scene_.Apply(4);
  std::string learner;
  ASSERT_TRUE(scene_.Until([&] {
    for (const std::string& member : scene_.Names(resources::kEtcdMembers)) {
      if (std::ranges::count(before, member) == 0) learner = member;
    }
    return !learner.empty() && !NodeOf(learner).empty();
  }));
  const std::string node = NodeOf(learner);
  scene_.nodes.StopNode(node);
  scene_.Pass(120);
  EXPECT_THAT(Message(), HasSubstr("cannot see if its node " + node + " has failed"));
  scene_.api.Delete(resources::kPods, {"default", learner});  // Kubernetes evicts it
  scene_.Pass(60);
  EXPECT_THAT(Message(), HasSubstr("delete pod " + learner + " --force"));
}

TEST_F(ForbiddenNodesTest, ASilentArchiverOnAFailedNodeIsNotBlamedOnTheNetworkPolicies) {
  const std::string node = StartArchive();
  scene_.api.Mutate(resources::kPods, {"default", "a-archive"}, [&](Json& pod) {
    Json& container = pod["status"]["containerStatuses"][0];
    container["name"] = "archive";
    container["state"]["running"]["startedAt"] = kube::FormatTime(scene_.clock().WallNow());
  });
  scene_.Pass(10);
  scene_.nodes.StopNode(node);
  scene_.Pass(30);
  EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(),
              HasSubstr("pod a-archive is not ready, so the recovery window is not known; "
                        "check its node " +
                        node));
}

TEST_F(ForbiddenNodesTest, AnArchiverThatCannotTerminateIsReportedWithItsRemedy) {
  const std::string node = StartArchive();
  scene_.nodes.StopNode(node);
  scene_.api.Delete(resources::kPods, {"default", "a-archive"});
  scene_.Pass(600);
  EXPECT_EQ(NodeOf("a-archive"), node);
  EXPECT_THAT(scene_.Cluster()["status"]["conditions"].dump(),
              HasSubstr("delete pod a-archive --force"));
  ForceDelete("a-archive");
  EXPECT_TRUE(scene_.Until([&] { return Runs("a-archive") && NodeOf("a-archive") != node; }));
}

}  // namespace
}  // namespace quorate::op::app
