// A spec that cannot run costs no outage, the status says what is wrong, and its correction applies
// at once.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
using ::testing::Not;
namespace resources = kube::resources;

constexpr const char* kFullPodQuota =
    "exceeded quota: a, requested: pods=1, used: pods=1, limited: pods=1";

// A cluster of one member with a memory limit of 512Mi.
class BadSpecTest : public testing::Test {
 protected:
  void SetUp() override {
    SetLimit("512Mi");
    ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
    Pass(15);
    name_ = cluster_.MemberNames()[0];
    first_uid_ = kube::Uid(Pod());
  }
  static std::string LimitOf(const Json& pod) {
    return kube::Text(pod, "/spec/containers/0/resources/limits/memory");
  }
  void SetLimit(const Json& limit) {
    cluster_.ChangeSpec([&](Json& spec) { spec["resources"]["limits"]["memory"] = limit; });
  }
  void CloseGate() {
    cluster_.ChangeSpec([](Json& spec) { spec["update"]["policy"] = "Manual"; });
  }
  void RejectPodsWith(const std::string& limit, const std::string& why) {
    cluster_.api.SetAdmission([=](const kube::Resource& resource, const Json& pod) {
      const bool is_new = resource == resources::kPods && kube::ResourceVersion(pod).empty();
      return is_new && LimitOf(pod) == limit ? why : "";
    });
  }
  void PutMemoryQuota(const Json& spec) {
    cluster_.api.AddKind({resources::kResourceQuotas});
    cluster_.api.Put(resources::kResourceQuotas,
                     kube::MakeObject(resources::kResourceQuotas, {"db", "b"}));
    cluster_.api.Mutate(resources::kResourceQuotas, {"db", "b"}, [&](Json& quota) {
      quota["spec"] = spec;
      quota["status"] = {{"hard", {{"limits.memory", "768Mi"}}},
                         {"used", {{"limits.memory", "512Mi"}}}};
    });
  }
  // The server of the first pod does not run.
  void BreakPod(plan::PodPhase phase, const std::optional<plan::Exit>& exit) {
    cluster_.after_look = [=, this](plan::Observed& observed) {
      plan::Slot& slot = observed.slots[0];
      if (!slot.pod || slot.pod->uid != first_uid_) return;
      observed.members.reset();
      slot.server.reset();
      slot.pod->ready = false;
      slot.pod->phase = phase;
      slot.pod->last_exit = exit;
    };
  }
  void Pass(int seconds) {
    for (int i = 0; i < seconds; ++i) cluster_.Pass();
  }
  Json Pod() const { return cluster_.Pod(name_); }
  std::string Shown(const char* field) const { return kube::Text(cluster_.Status(), field); }

  OperatedCluster cluster_{1, 1};
  std::string name_;
  std::string first_uid_;
};

// The API server names only the first quota that a pod exceeds.
TEST_F(BadSpecTest, ASecondResourceQuotaStopsNoMember) {
  PutMemoryQuota(Json::object());
  RejectPodsWith("1Gi", kFullPodQuota);
  SetLimit("1Gi");
  Pass(20);
  EXPECT_EQ(kube::Uid(Pod()), first_uid_);
  EXPECT_EQ(Shown("/phase"), "Refused");
  EXPECT_THAT(Shown("/message"), HasSubstr("ResourceQuota b"));
  RejectPodsWith("768Mi", kFullPodQuota);
  SetLimit("768Mi");
  Pass(5);
  EXPECT_NE(kube::Uid(Pod()), first_uid_) << "this one fits";
}

TEST_F(BadSpecTest, AResourceQuotaForOtherPodsBlocksNothing) {
  PutMemoryQuota({{"scopes", {"Terminating"}}});
  RejectPodsWith("1Gi", kFullPodQuota);
  SetLimit("1Gi");
  Pass(5);
  EXPECT_NE(kube::Uid(Pod()), first_uid_);
}

TEST_F(BadSpecTest, APodThatIsRejectedAfterItsDryRunIsRolledBackOnce) {
  RejectPodsWith("1Gi", kFullPodQuota);
  SetLimit("1Gi");
  Pass(6);
  EXPECT_THAT(Shown("/message"), HasSubstr(kFullPodQuota));
  EXPECT_THAT(Shown("/members/0/reason"), HasSubstr(kFullPodQuota));
  Pass(20);
  EXPECT_EQ(LimitOf(Pod()), "512Mi");
  const std::string uid = kube::Uid(Pod());
  Pass(40);
  EXPECT_EQ(kube::Uid(Pod()), uid);
  EXPECT_EQ(Shown("/phase"), "UpdateFailed");
  EXPECT_THAT(Shown("/message"), HasSubstr(kFullPodQuota));
}

TEST_F(BadSpecTest, AQuotaThatIsReleasedLateFailsNoUpdate) {
  RejectPodsWith("1Gi", kFullPodQuota);
  SetLimit("1Gi");
  Pass(6);
  EXPECT_THAT(Shown("/summary"), Not(HasSubstr("Stalled")));
  cluster_.api.SetAdmission({});
  EXPECT_TRUE(cluster_.Converge(20));
  EXPECT_EQ(LimitOf(Pod()), "1Gi");
}

TEST_F(BadSpecTest, ARejectedPodIsReportedAndItsCorrectionAppliesAtOnce) {
  CloseGate();
  RejectPodsWith("512Mi", "maximum memory usage per Container is 300Mi");
  cluster_.api.Delete(resources::kPods, {"db", name_});
  Pass(15);
  EXPECT_EQ(Shown("/summary"), "QuorumLost,Stalled");
  EXPECT_THAT(Shown("/message"), HasSubstr("per Container is 300Mi"));
  SetLimit("300Mi");
  EXPECT_EQ(LimitOf(Pod()), "300Mi");
  EXPECT_TRUE(cluster_.Converge(20));
}

TEST_F(BadSpecTest, AClusterThatIsOutOfMemoryGetsAHigherLimitAtOnce) {
  CloseGate();
  BreakPod(plan::PodPhase::kRunning, plan::Exit{137, "", true});
  RejectPodsWith("2Gi", "maximum memory usage per Container is 1Gi");
  SetLimit("2Gi");
  EXPECT_THAT(Shown("/message"), HasSubstr("per Container is 1Gi"));
  SetLimit("1Gi");
  Pass(5);
  EXPECT_EQ(LimitOf(Pod()), "1Gi");
}

TEST_F(BadSpecTest, ARebootAppliesNoUnapprovedUpdate) {
  CloseGate();
  SetLimit("1Gi");
  BreakPod(plan::PodPhase::kRunning, plan::Exit{255, "", false});
  Pass(90);
  EXPECT_EQ(kube::Uid(Pod()), first_uid_);
  EXPECT_THAT(Shown("/message"), HasSubstr("gets the current spec at 2023-"));
}

TEST_F(BadSpecTest, AMemoryLimitWithTheWrongUnitStopsNoMember) {
  for (const Json& limit : {Json("512m"), Json(512)}) {
    SetLimit(limit);
    Pass(15);
    EXPECT_EQ(kube::Uid(Pod()), first_uid_);
    EXPECT_EQ(Shown("/phase"), "Refused");
    EXPECT_THAT(Shown("/message"), HasSubstr("resources.limits.memory is 512"));
  }
}

TEST_F(BadSpecTest, AContainerThatIsNeverCreatedIsNamed) {
  BreakPod(plan::PodPhase::kPending, std::nullopt);
  Pass(1);
  EXPECT_EQ(Shown("/members/0/reason"), "it is starting");
  cluster_.clock.Advance(std::chrono::minutes(2));
  Pass(1);
  EXPECT_THAT(Shown("/message"), HasSubstr("its server container has not been created"));
}

TEST(FirstStartTest, NoStartingMemberIsCalledNotResponding) {
  OperatedCluster cluster(2);
  for (int i = 0; i < 200 && !cluster.IsReady(); ++i) {
    cluster.Pass();
    ASSERT_THAT(cluster.Status().dump(), Not(HasSubstr("not responding")));
  }
  EXPECT_TRUE(cluster.IsReady());
}

TEST(FirstStartTest, CrdsThatAreNotDiscoveredYetAreNoFailure) {
  OperatedCluster cluster(3, 1);
  cluster.api.SetAdmission([](const kube::Resource& /*resource*/, const Json& object) {
    return kube::ControllerUid(object).empty()
               ? ""
               : "cannot set blockOwnerDeletion in this case because cannot find RESTMapping for "
                 "APIVersion quorate.dev/v1alpha1 Kind EtcdCluster: no matches for kind";
  });
  for (int i = 0; i < 10; ++i) cluster.Pass();
  EXPECT_EQ(kube::Text(cluster.Status(), "/phase"), "Forming");
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("is still loading the CRDs"));
  for (const Json& event : cluster.api.All(resources::kEvents, "db")) {
    EXPECT_EQ(kube::Text(event, "/type"), "Normal") << event;
  }
  cluster.api.SetAdmission({});
  EXPECT_TRUE(cluster.Converge());
}

}  // namespace
}  // namespace quorate::op::act
