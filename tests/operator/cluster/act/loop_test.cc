// The operator's loop against a simulated Kubernetes and simulated etcd servers: what a user would
// notice.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
namespace resources = kube::resources;

std::string PhaseWordOf(const OperatedCluster& cluster) {
  return kube::Text(cluster.Status(), "/phase");
}

// Nothing was harmed, and nothing was tried in vain.
void ExpectClean(const OperatedCluster& cluster) {
  EXPECT_THAT(cluster.etcd.violations(), IsEmpty()) << cluster.Trouble();
  EXPECT_EQ(cluster.etcd.clusters_formed(), 1u);
}

TEST(LoopTest, AManifestBecomesThreeVotersOfOneCluster) {
  OperatedCluster cluster(1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ExpectClean(cluster);
  EXPECT_THAT(cluster.errors, IsEmpty());
  EXPECT_EQ(cluster.MemberNames().size(), 3u);
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
  EXPECT_TRUE(
      std::ranges::none_of(cluster.etcd.members(), [](const auto& m) { return m.learner; }));
  EXPECT_EQ(kube::Text(cluster.Status(), "/ready"), "3/3");
}

TEST(LoopTest, AnEncryptedClusterHasItsCertificatesBeforeItsFirstPod) {
  OperatedCluster cluster(1, 3, api::TlsMode::kSelfSigned);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ExpectClean(cluster);
  EXPECT_THAT(cluster.errors, IsEmpty());
  const auto at = [&](const char* step) {
    return std::ranges::find_if(cluster.steps, [&](const auto& s) { return s.starts_with(step); });
  };
  EXPECT_LT(at("EnsureCertificates"), at("CreatePod"));
  EXPECT_EQ(kube::Text(cluster.Status(), "/endpoints/client"), "https://a-client.db.svc:2379");
  EXPECT_EQ(kube::Text(cluster.Status(), "/endpoints/secretName"), "a-connection");
  EXPECT_NE(kube::Text(cluster.Status(), "/certificates/expires"), "");
  for (int i = 0; i < 5; ++i) cluster.Pass();
  const std::size_t before = cluster.api.writes().size();
  for (int i = 0; i < 50; ++i) cluster.Pass();
  EXPECT_EQ(cluster.api.writes().size(), before);
}

TEST(LoopTest, APausedClusterKeepsItsCertificates) {
  OperatedCluster cluster(1, 1, api::TlsMode::kSelfSigned);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.ChangeSpec([](Json& spec) { spec["paused"] = true; });
  cluster.api.Remove(resources::kSecrets, {"db", "a-tls"});
  cluster.clock.Advance(std::chrono::minutes(11));
  for (int i = 0; i < 3; ++i) cluster.Pass();
  EXPECT_FALSE(cluster.api.Peek(resources::kSecrets, {"db", "a-tls"}).is_null());
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("spec.paused"));
}

TEST(LoopTest, AQuietClusterIsNeverWritten) {
  OperatedCluster cluster(1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (int i = 0; i < 5; ++i) cluster.Pass();
  const std::size_t before = cluster.api.writes().size();
  for (int i = 0; i < 50; ++i) cluster.Pass();
  EXPECT_EQ(cluster.api.writes().size(), before);
}

TEST(LoopTest, NoPodCanFormAClusterOnceThereIsOne) {
  OperatedCluster cluster(1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const std::string& name : cluster.MemberNames()) {
    const std::string args = cluster.Pod(name)["spec"]["containers"][0]["args"].dump();
    EXPECT_THAT(args, HasSubstr("--initial-cluster-state=existing"));
    EXPECT_THAT(args, HasSubstr("--quorate-forbid-bootstrap=true"));
    EXPECT_THAT(args, HasSubstr("--quorate-expected-cluster-id="));
  }
}

TEST(LoopTest, ScalesUpAndDownOneMemberAtATime) {
  OperatedCluster cluster(2);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const int replicas : {5, 3, 1, 3}) {
    cluster.ChangeSpec([&](Json& spec) { spec["replicas"] = replicas; });
    ASSERT_TRUE(cluster.Converge()) << replicas << "\n" << cluster.Trouble();
    EXPECT_EQ(cluster.etcd.members().size(), static_cast<std::size_t>(replicas));
  }
  ExpectClean(cluster);
}

TEST(LoopTest, ADeletedPodReturnsWithTheSameMemberIdOnItsVolume) {
  OperatedCluster cluster(3);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto members = cluster.etcd.members();
  cluster.api.Delete(resources::kPods, {"db", cluster.MemberNames()[1]});
  cluster.Pass();
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto after = cluster.etcd.members();
  EXPECT_TRUE(std::ranges::equal(
      members, after, {}, [](const auto& m) { return m.id; }, [](const auto& m) { return m.id; }));
  ExpectClean(cluster);
}

TEST(LoopTest, AllPodsDeletedAtOnceComeBack) {
  OperatedCluster cluster(4);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const std::string& name : cluster.MemberNames()) {
    cluster.api.Delete(resources::kPods, {"db", name});
  }
  cluster.Pass();
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ExpectClean(cluster);
}

TEST(LoopTest, AMemberThatLostItsVolumeIsReplacedByAFreshOne) {
  OperatedCluster cluster(5);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const std::string victim = cluster.MemberNames()[0];
  cluster.nodes.LoseVolume({"db", victim + "-data"});
  cluster.api.Delete(resources::kPods, {"db", victim});
  for (int i = 0; i < 3; ++i) cluster.Pass();
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(cluster.MemberNames(), Not(Contains(victim)));
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
  ExpectClean(cluster);
}

TEST(LoopTest, TwoOfThreeVolumesLostStopsEverythingAndDeletesNothing) {
  OperatedCluster cluster(6);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto names = cluster.MemberNames();
  for (const std::string& name : {names[0], names[1]}) {
    cluster.nodes.LoseVolume({"db", name + "-data"});
    cluster.api.Delete(resources::kPods, {"db", name});
  }
  for (int i = 0; i < 100; ++i) cluster.Pass();
  EXPECT_EQ(PhaseWordOf(cluster), "QuorumLost") << cluster.Trouble();
  const std::string uid = kube::Uid(cluster.api.All(resources::kEtcdClusters, "db").front());
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("quorate.dev/approve=plan-"));
  EXPECT_EQ(cluster.api.All(resources::kPersistentVolumeClaims, "db").size(), 3u);
  EXPECT_EQ(cluster.etcd.members().size(), 3u);

  cluster.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [&](Json& object) {
    object["metadata"]["annotations"]["quorate.dev/recover"] = uid;
  });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(cluster.MemberNames(), testing::Contains(names[2])) << "it kept its data";
  const Json object = cluster.api.Peek(resources::kEtcdClusters, {"db", "a"});
  EXPECT_NE(kube::Annotation(object, "quorate.dev/recovered-at"), "") << "backups need the time";
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
  EXPECT_EQ(cluster.etcd.clusters_formed(), 1u);
  ExpectClean(cluster);
}

TEST(LoopTest, AMemberRemovedByHandIsReplaced) {
  OperatedCluster cluster(7);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto victim = cluster.etcd.members().back();
  auto client = cluster.etcd.Connect({"http://a-client.db.svc:2379"});
  ASSERT_TRUE(client->MemberRemove(MemberId{victim.id}).ok());
  for (int i = 0; i < 3; ++i) cluster.Pass();
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
  ExpectClean(cluster);
}

// An operator that was frozen wakes up with a plan, and another one has the lease.
TEST(LoopTest, WhoLostTheLeaseSincePlanningChangesNoMembers) {
  OperatedCluster cluster(12);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.before_step = [&](const plan::Step& step) {
    if (plan::NameOf(step) == "MemberRemove") cluster.leads = false;
  };
  cluster.ChangeSpec([](Json& spec) { spec["replicas"] = 1; });
  for (int i = 0; i < 20 && cluster.leads; ++i) cluster.Pass();
  ASSERT_FALSE(cluster.leads);
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
}

TEST(LoopTest, AnAnswerThatWasLostIsFoundInTheMemberList) {
  for (const bool after : {false, true}) {
    OperatedCluster cluster(8);
    cluster.etcd.LoseAnswers(3, after);
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    ExpectClean(cluster);
  }
}

TEST(LoopTest, ANewSpecRollsThroughAllMembersLeaderLast) {
  OperatedCluster cluster(9);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.steps.clear();
  cluster.ChangeSpec([](Json& spec) { spec["config"]["logLevel"] = "Debug"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const std::string& name : cluster.MemberNames()) {
    EXPECT_THAT(cluster.Pod(name)["spec"]["containers"][0]["args"].dump(),
                HasSubstr("--log-level=debug"));
  }
  const auto moves = std::ranges::count_if(
      cluster.steps, [](const std::string& step) { return step.starts_with("MoveLeader"); });
  EXPECT_EQ(moves, 1) << cluster.Trouble();
  ExpectClean(cluster);
}

TEST(LoopTest, HibernatesAndWakesWithTheSameMembers) {
  OperatedCluster cluster(10);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.ChangeSpec([](Json& spec) { spec["replicas"] = 0; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(cluster.MemberNames(), IsEmpty());
  EXPECT_EQ(cluster.etcd.members().size(), 3u);
  cluster.ChangeSpec([](Json& spec) { spec["replicas"] = 3; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ExpectClean(cluster);
}

TEST(LoopTest, ADeletedClusterLeavesItsVolumesAndNothingElse) {
  OperatedCluster cluster(11);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.api.Delete(resources::kEtcdClusters, {"db", "a"});
  for (int i = 0; i < 40; ++i) cluster.Pass();
  EXPECT_TRUE(cluster.api.Peek(resources::kEtcdClusters, {"db", "a"}).is_null());
  EXPECT_THAT(cluster.MemberNames(), IsEmpty());
  EXPECT_THAT(cluster.api.All(resources::kEtcdMembers, "db"), IsEmpty());
  const auto claims = cluster.api.All(resources::kPersistentVolumeClaims, "db");
  ASSERT_EQ(claims.size(), 3u);
  EXPECT_NE(kube::Annotation(claims[0], "quorate.dev/retained"), "");
}

// A tool has removed the object and created it again, or a person has mistyped.
class ReturnTest : public testing::Test {
 protected:
  ReturnTest() {
    EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
    names_ = cluster_.MemberNames();
    cluster_.api.Delete(resources::kEtcdClusters, {"db", "a"});
    for (int i = 0; i < 60; ++i) cluster_.Pass();
    EXPECT_TRUE(cluster_.api.Peek(resources::kEtcdClusters, {"db", "a"}).is_null());
  }

  OperatedCluster cluster_{1};
  std::vector<std::string> names_;
};

TEST_F(ReturnTest, AClusterGoesOnWithTheVolumesOfItsPredecessor) {
  cluster_.CreateAgain({{"adopt", true}});
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  ExpectClean(cluster_);
  EXPECT_EQ(cluster_.MemberNames(), names_);
  EXPECT_EQ(cluster_.api.All(resources::kPersistentVolumeClaims, "db").size(), 3u);
}

// The operator was gone, and somebody removed the finalizer: nothing marked the claims.
TEST_F(ReturnTest, ClaimsThatNobodyMarkedAreFoundToo) {
  for (const Json& claim : cluster_.api.All(resources::kPersistentVolumeClaims, "db")) {
    cluster_.api.Mutate(resources::kPersistentVolumeClaims, kube::RefOf(claim), [](Json& object) {
      object["metadata"]["annotations"].erase("quorate.dev/retained");
    });
  }
  cluster_.CreateAgain({{"adopt", true}});
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  ExpectClean(cluster_);
}

TEST_F(ReturnTest, WithoutAWordNothingBeginsBesideThem) {
  cluster_.CreateAgain(Json::object());
  for (int i = 0; i < 30; ++i) cluster_.Pass();
  EXPECT_THAT(cluster_.MemberNames(), IsEmpty());
  EXPECT_THAT(kube::Text(cluster_.Status(), "/message"),
              HasSubstr("an earlier cluster with this name still exists"));
  EXPECT_THAT(kube::Text(cluster_.Status(), "/message"), HasSubstr("spec.bootstrap.adopt"));
}

TEST_F(ReturnTest, ItBeginsEmptyIfAskedTo) {
  cluster_.CreateAgain({{"adopt", false}});
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_EQ(cluster_.etcd.clusters_formed(), 2u);
  EXPECT_EQ(cluster_.api.All(resources::kPersistentVolumeClaims, "db").size(), 6u);
}

// The operator dies between any two writes.
TEST_F(ReturnTest, ACrashDuringTheReturnIsHarmless) {
  cluster_.CreateAgain({{"adopt", true}});
  for (int i = 0; i < 200 && !cluster_.IsReady(); ++i) {
    cluster_.api.StopAfterWrites(1);
    cluster_.Pass();
    cluster_.api.Resume();
  }
  EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  ExpectClean(cluster_);
  EXPECT_EQ(cluster_.MemberNames(), names_);
}

TEST(LoopTest, ADeletedClusterLeavesNoClaimThatNeverHadAVolume) {
  OperatedCluster cluster(22, 1);
  cluster.nodes.HoldClaims(true);
  for (int i = 0; i < 10; ++i) cluster.Pass();
  ASSERT_EQ(cluster.api.All(resources::kPersistentVolumeClaims, "db").size(), 1u);
  cluster.api.Delete(resources::kEtcdClusters, {"db", "a"});
  for (int i = 0; i < 20; ++i) cluster.Pass();
  EXPECT_TRUE(cluster.api.Peek(resources::kEtcdClusters, {"db", "a"}).is_null());
  EXPECT_THAT(cluster.api.All(resources::kPersistentVolumeClaims, "db"), IsEmpty());
}

// Pods that end as asked used to be told as a lost quorum, and alerts fired.
TEST(LoopTest, ADeletionWarnsOfNothing) {
  OperatedCluster cluster(21, 1);  // few events: beyond 25 they are dropped
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto warnings = [&cluster] {
    std::string reasons;
    for (const Json& event : cluster.api.All(resources::kEvents, "")) {
      if (kube::Text(event, "/type") == "Warning") reasons += kube::Text(event, "/reason") + " ";
    }
    return reasons;
  };
  const std::string before = warnings();
  cluster.api.Delete(resources::kEtcdClusters, {"db", "a"});
  for (int i = 0; i < 40; ++i) cluster.Pass();
  EXPECT_TRUE(cluster.api.Peek(resources::kEtcdClusters, {"db", "a"}).is_null());
  EXPECT_EQ(warnings(), before);
}

TEST(LoopTest, WithOnDeleteDeleteTheVolumesGoToo) {
  OperatedCluster cluster(12);
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["reclaim"]["onDelete"] = "Delete"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.api.Delete(resources::kEtcdClusters, {"db", "a"});
  for (int i = 0; i < 40; ++i) cluster.Pass();
  EXPECT_THAT(cluster.api.All(resources::kPersistentVolumeClaims, "db"), IsEmpty());
}

// A class that does not exist, corrected: nothing is fixed before there is data.
TEST(LoopTest, TheStorageMayBeCorrectedBeforeTheClusterIsFormed) {
  OperatedCluster cluster(19, 1);
  cluster.nodes.HoldClaims(true);
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "no-such"; });
  for (int i = 0; i < 10; ++i) cluster.Pass();
  EXPECT_EQ(PhaseWordOf(cluster), "Forming") << cluster.Trouble();
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"),
              HasSubstr("storage class no-such does not exist; create it, or correct "
                        "spec.storage.storageClassName"));
  cluster.ChangeSpec([](Json& spec) {
    spec["storage"]["storageClassName"] = "fast";
    spec["storage"]["size"] = "1Gi";
  });
  for (int i = 0; i < 15; ++i) cluster.Pass();
  cluster.nodes.HoldClaims(false);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto claims = cluster.api.All(resources::kPersistentVolumeClaims, "db");
  ASSERT_EQ(claims.size(), 1u);
  EXPECT_EQ(kube::Text(claims[0], "/spec/storageClassName"), "fast");
  EXPECT_EQ(kube::Text(claims[0], "/spec/resources/requests/storage"), "1Gi");
  ExpectClean(cluster);
}

// The advice was to delete the cluster, also where a formed one with all its data merely grew.
TEST(LoopTest, AFormedClusterWhoseClassIsGoneIsToldToCreateTheClass) {
  OperatedCluster cluster(20, 1);
  cluster.ChangeSpec([](Json& spec) { spec["storage"]["storageClassName"] = "fast"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.nodes.HoldClaims(true);
  cluster.ChangeSpec([](Json& spec) { spec["replicas"] = 3; });
  for (int i = 0; i < 15; ++i) cluster.Pass();
  const std::string message = kube::Text(cluster.Status(), "/message");
  EXPECT_THAT(message, HasSubstr("storage class fast does not exist; create it"));
  EXPECT_THAT(message, Not(HasSubstr("create it, or")));
}

// kubectl delete --cascade=foreground, and Argo CD: the API server deletes the EtcdMembers before
// the EtcdCluster. The volumes used to stay then, whatever onDelete said.
TEST(LoopTest, ForegroundDeletionDisposesOfTheVolumesAsWell) {
  for (const char* policy : {"Delete", "Retain"}) {
    OperatedCluster cluster(14);
    cluster.ChangeSpec([&](Json& spec) { spec["storage"]["reclaim"]["onDelete"] = policy; });
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    cluster.DeleteInForeground();
    for (int i = 0; i < 40; ++i) cluster.Pass();
    EXPECT_TRUE(cluster.api.Peek(resources::kEtcdClusters, {"db", "a"}).is_null());
    const auto claims = cluster.api.All(resources::kPersistentVolumeClaims, "db");
    EXPECT_EQ(claims.size(), policy == std::string("Delete") ? 0u : 3u);
    for (const Json& claim : claims) {
      EXPECT_NE(kube::Annotation(claim, "quorate.dev/retained"), "");
    }
  }
}

// Three claims deleted while their pods run, then an ordinary edit: the roll used to end the
// cluster, one volume a restart.
TEST(LoopTest, AllClaimsDeletedAndARollBehindThemLoseNothing) {
  OperatedCluster cluster(15);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  for (const std::string& name : cluster.MemberNames()) {
    cluster.api.Delete(resources::kPersistentVolumeClaims, {"db", name + "-data"});
  }
  cluster.Pass();
  const Json status = cluster.Status();
  EXPECT_THAT(status.dump(), HasSubstr("its PVC is being deleted")) << cluster.Trouble();
  const auto before = cluster.MemberNames();
  cluster.ChangeSpec([](Json& spec) { spec["config"]["logLevel"] = "Debug"; });
  ASSERT_TRUE(cluster.Converge(900)) << cluster.Trouble();
  for (const std::string& name : before) EXPECT_THAT(cluster.MemberNames(), Not(Contains(name)));
  EXPECT_EQ(cluster.api.All(resources::kPersistentVolumeClaims, "db").size(), 3u);
  ExpectClean(cluster);
}

// A label that no pod may have: the edit was taken, the only member stopped, and its next pod
// refused.
TEST(LoopTest, AnEditThatNoPodCanHaveStopsNobody) {
  OperatedCluster cluster(16, 1);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const std::string uid = kube::Uid(cluster.Pod(cluster.MemberNames()[0]));
  cluster.ChangeSpec([](Json& spec) { spec["pod"]["labels"]["probe"] = "/metrics"; });
  for (int i = 0; i < 60; ++i) cluster.Pass();
  EXPECT_EQ(kube::Uid(cluster.Pod(cluster.MemberNames()[0])), uid);
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("a valid label"));
  EXPECT_FALSE(cluster.IsReady()) << "the edit did not arrive";
  cluster.ChangeSpec([](Json& spec) { spec["pod"]["labels"]["probe"] = "metrics"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_NE(kube::Uid(cluster.Pod(cluster.MemberNames()[0])), uid);
  ExpectClean(cluster);
}

// A namespace whose quota is exactly used up: the pod that goes gives back what the next one needs.
TEST(LoopTest, AFullQuotaDoesNotStopARoll) {
  OperatedCluster cluster(17);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.api.SetAdmission([](const kube::Resource& resource, const Json& object) -> std::string {
    if (resource != resources::kPods || kube::IsDeleting(object)) return "";
    const bool is_new = kube::ResourceVersion(object).empty();
    return is_new ? "exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3" : "";
  });
  cluster.ChangeSpec([](Json& spec) { spec["config"]["logLevel"] = "Debug"; });
  for (int i = 0; i < 30; ++i) cluster.Pass();
  EXPECT_EQ(cluster.MemberNames().size(), 2u) << "one was restarted\n" << cluster.Trouble();
}

// Such a node was taken for one that no longer exists, and its healthy member was thrown out.
TEST(LoopTest, ACordonedNodeWhoseHostnameIsNotItsNameKeepsItsMember) {
  OperatedCluster cluster(23, 2);
  for (const char* node : {"node-1", "node-2", "node-3"}) {
    cluster.api.Mutate(resources::kNodes, {"", node}, [&](Json& object) {
      object["metadata"]["labels"]["kubernetes.io/hostname"] = std::string("ip-") + node;
    });
  }
  cluster.nodes.UseLocalVolumes();
  cluster.ChangeSpec([](Json& spec) { spec["scheduling"]["rebalance"] = "Manual"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const std::string member = cluster.MemberNames()[0];
  const std::string node = kube::Text(cluster.Pod(member), "/spec/nodeName");
  cluster.nodes.Cordon(node, true);
  for (int i = 0; i < 3; ++i) cluster.Pass();
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("node " + node + " is cordoned"));

  cluster.ChangeSpec([](Json& spec) {
    spec["replicas"] = 3;
    spec["repair"]["gracePeriod"] = "10s";
  });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.api.Delete(resources::kPods, {"db", member});
  for (int i = 0; i < 60; ++i) cluster.Pass();
  EXPECT_EQ(kube::Text(cluster.Pod(member), "/spec/nodeName"), "") << cluster.Trouble();
  EXPECT_THAT(cluster.steps, Not(Contains(HasSubstr("MarkLeaving"))));
  cluster.nodes.Cordon(node, false);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_THAT(cluster.MemberNames(), Contains(member));
  ExpectClean(cluster);
}

// The label was meant for the pod before, and the refusal used to be told as a failure.
TEST(LoopTest, APodReplacedRightBeforeItsLabelIsNoFailure) {
  OperatedCluster cluster(24);
  bool replaced = false;
  cluster.before_step = [&](const plan::Step& step) {
    const auto* label = std::get_if<plan::LabelPod>(&step);
    if (label == nullptr || std::exchange(replaced, true)) return;
    Json pod = cluster.Pod(label->pod);
    cluster.etcd.Stop(label->uid);
    cluster.api.Remove(resources::kPods, {"db", label->pod});
    for (const char* field : {"uid", "resourceVersion", "creationTimestamp"}) {
      pod["metadata"].erase(field);
    }
    cluster.api.Put(resources::kPods, pod);
  };
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_TRUE(replaced);
  EXPECT_THAT(cluster.errors, Not(Contains(HasSubstr("LabelPod"))));
  for (const Json& event : cluster.api.All(resources::kEvents, "")) {
    EXPECT_NE(kube::Text(event, "/reason"), "LabelPodFailed");
  }
  ExpectClean(cluster);
}

// Another operator had planned to put the first id on record, and did so after the cluster had
// returned to a backup: the cluster was stopped, because its members had another id.
TEST(LoopTest, AnIdFromBeforeAReturnIsNotPutOnRecord) {
  OperatedCluster cluster(25, 1);
  bool returned = false;
  cluster.before_step = [&](const plan::Step& step) {
    if (plan::NameOf(step) != "LatchClusterId" || std::exchange(returned, true)) return;
    cluster.api.Mutate(resources::kEtcdClusters, {"db", "a"}, [](Json& object) {
      object["metadata"]["annotations"]["quorate.dev/incarnation"] =
          R"({"restore":"r1","name":"back","restores":["r1"]})";
    });
  };
  for (int i = 0; i < 60 && cluster.errors.empty(); ++i) cluster.Pass();
  EXPECT_THAT(cluster.errors, Contains(HasSubstr("was replaced by a restore")));
  const Json object = cluster.api.Peek(resources::kEtcdClusters, {"db", "a"});
  EXPECT_EQ(kube::Annotation(object, "quorate.dev/cluster-id"), "");
}

// A wrong label on the client Service used to stop every repair of the cluster.
TEST(LoopTest, ARefusedChangeOfTheServiceStopsNoRepair) {
  OperatedCluster cluster(18);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.ChangeSpec(
      [](Json& spec) { spec["services"]["client"]["labels"]["probe"] = "/metrics"; });
  const std::string victim = cluster.MemberNames()[0];
  const std::string uid = kube::Uid(cluster.Pod(victim));
  cluster.api.Delete(resources::kPods, {"db", victim});
  for (int i = 0; i < 20; ++i) cluster.Pass();
  EXPECT_THAT(cluster.MemberNames(), Contains(victim)) << cluster.Trouble();
  EXPECT_NE(kube::Uid(cluster.Pod(victim)), uid);
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("a valid label"));
  cluster.ChangeSpec([](Json& spec) { spec["services"]["client"].erase("labels"); });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  ExpectClean(cluster);
}

TEST(LoopTest, AForeignServiceOfTheSameNameIsLeftAlone) {
  OperatedCluster cluster(13);
  Json service = kube::MakeObject(resources::kServices, {"db", "a-client"});
  service["spec"] = {{"ports", Json::array({{{"port", 80}}})}};
  cluster.api.Put(resources::kServices, service);
  for (int i = 0; i < 10; ++i) cluster.Pass();
  EXPECT_EQ(PhaseWordOf(cluster), "Stopped");
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"),
              HasSubstr("does not belong to this cluster"));
}

TEST(LoopTest, AnErrorNamesItsRequestOnce) {
  for (const std::string plural : {"services", "pods", "poddisruptionbudgets"}) {
    OperatedCluster cluster(1);
    cluster.api.Inject({.method = "GET", .target_part = plural, .status = 403, .times = 100});
    cluster.Pass();
    ASSERT_THAT(cluster.errors, Not(IsEmpty())) << plural;
    const std::string& error = cluster.errors.front();
    EXPECT_THAT(error, HasSubstr("t " + plural));  // after "get" or "list"
    EXPECT_EQ(error.find("t " + plural), error.rfind("t " + plural)) << error;
  }
}

// The operator dies after its n-th write, at every n of the story, and another one takes over.
TEST(LoopTest, AnOperatorKilledAtAnyWriteIsCarriedOnByTheNext) {
  for (std::size_t writes = 1; writes < 60; writes += 3) {
    OperatedCluster cluster(100 + writes);
    cluster.api.StopAfterWrites(writes);
    for (int i = 0; i < 60 && !cluster.api.stopped(); ++i) cluster.Pass();
    for (int i = 0; i < 5; ++i) cluster.Pass();
    cluster.api.Resume();
    ASSERT_TRUE(cluster.Converge()) << "after write " << writes << "\n" << cluster.Trouble();
    ExpectClean(cluster);
  }
}

}  // namespace
}  // namespace quorate::op::act
