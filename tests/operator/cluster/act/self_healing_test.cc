// What the operator does automatically over time, against a simulated Kubernetes: history
// compaction, volume expansion, and the rollback of a spec change with which a member fails.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "operator/kube/resource.h"
#include "tests/operator/cluster/act/operated_cluster.h"

namespace quorate::op::act {
namespace {

using kube::Json;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
namespace resources = kube::resources;

const kube::ObjectRef kCluster{"db", "a"};

std::map<std::string, std::string> PodUidsOf(const OperatedCluster& cluster) {
  std::map<std::string, std::string> uids;
  for (const std::string& name : cluster.MemberNames()) uids[name] = kube::Uid(cluster.Pod(name));
  return uids;
}

std::ptrdiff_t PodsWith(const OperatedCluster& cluster, const std::string& text) {
  const auto names = cluster.MemberNames();
  return std::ranges::count_if(names, [&](const std::string& name) {
    return cluster.Pod(name)["spec"].dump().find(text) != std::string::npos;
  });
}

bool Until(OperatedCluster& cluster, const std::function<bool()>& condition, int passes = 300) {
  for (int i = 0; i < passes && !condition(); ++i) cluster.Pass();
  return condition();
}

std::string FieldOfCondition(const OperatedCluster& cluster, const std::string& type,
                             const char* field) {
  const Json status = cluster.Status();
  for (const Json& condition : status.value("conditions", Json::array())) {
    if (condition["type"] == type) return kube::Text(condition, std::string("/") + field);
  }
  return "";
}

// ---- history

constexpr const char* kDayOfHistory = "--auto-compaction-retention=24h";

TEST(HistoryTest, ANewClusterKeepsADayOfHistoryAndAnExistingOneKeepsAll) {
  OperatedCluster fresh(1);
  ASSERT_TRUE(fresh.Converge()) << fresh.Trouble();
  EXPECT_EQ(PodsWith(fresh, kDayOfHistory), 3);

  // What `kubectl replace` leaves of the annotations.
  const auto before = PodUidsOf(fresh);
  fresh.api.Mutate(resources::kEtcdClusters, kCluster,
                   [](Json& object) { object["metadata"].erase("annotations"); });
  for (int i = 0; i < 30; ++i) fresh.Pass();
  EXPECT_EQ(PodUidsOf(fresh), before) << fresh.Trouble();

  // An operator without this default bootstrapped the cluster, and recorded no defaults.
  OperatedCluster old(2);
  old.ChangeSpec([](Json& spec) { spec["config"]["autoCompaction"] = {{"retention", "0"}}; });
  ASSERT_TRUE(old.Converge()) << old.Trouble();
  EXPECT_EQ(PodsWith(old, "auto-compaction"), 0);
  const auto pods = PodUidsOf(old);
  old.api.Mutate(resources::kEtcdClusters, kCluster, [](Json& object) {
    object["metadata"]["annotations"].erase("quorate.dev/defaults");
    object["status"].erase("defaults");
    object["spec"]["config"].erase("autoCompaction");
  });
  for (int i = 0; i < 30; ++i) old.Pass();
  EXPECT_EQ(PodUidsOf(old), pods) << old.Trouble();
}

// ---- volumes that grow

class AutoGrowTest : public testing::Test {
 protected:
  AutoGrowTest() {
    Json disk = kube::MakeObject(resources::kStorageClasses, {"", "disk"});
    disk["allowVolumeExpansion"] = true;
    cluster_.api.Put(resources::kStorageClasses, disk);
    cluster_.after_look = [this](plan::Observed& observed) {
      for (plan::Slot& slot : observed.slots) {
        if (!slot.server || !slot.volume) continue;
        const auto size = slot.volume->present.Units().value_or(0);
        slot.server->disk_total_bytes = size / 100 * 97;  // minus the file system's overhead
        slot.server->disk_free_bytes = *slot.server->disk_total_bytes - (used_gi_ << 30);
      }
    };
    cluster_.ChangeSpec([](Json& spec) {
      spec["storage"] = {{"storageClassName", "disk"}, {"autoGrow", {{"limit", "20Gi"}}}};
    });
    EXPECT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  }

  std::vector<std::string> Sizes() {
    std::vector<std::string> sizes;
    for (const Json& claim : cluster_.api.All(resources::kPersistentVolumeClaims, "db")) {
      sizes.push_back(kube::Text(claim, "/status/capacity/storage"));
    }
    return sizes;
  }
  bool Get(const std::string& size, std::size_t members = 3) {
    return Until(cluster_, [&] { return Sizes() == std::vector<std::string>(members, size); }) &&
           cluster_.Converge();
  }

  std::int64_t used_gi_ = 1;
  OperatedCluster cluster_{3};
};

TEST_F(AutoGrowTest, VolumesGrowBeforeTheyAreFull) {
  const auto pods = PodUidsOf(cluster_);
  for (int i = 0; i < 30; ++i) cluster_.Pass();
  ASSERT_TRUE(Get("8Gi"));

  used_gi_ = 7;
  ASSERT_TRUE(Get("12Gi")) << cluster_.Trouble();
  const Json growth = cluster_.Status().at("growth");
  EXPECT_EQ(kube::Text(growth, "/size"), "12Gi");
  EXPECT_THAT(kube::Text(growth, "/reason"), HasSubstr("% full"));
  EXPECT_EQ(kube::Text(cluster_.Status(), "/volumeSize"), "12Gi");
  for (int i = 0; i < 30; ++i) cluster_.Pass();
  ASSERT_TRUE(Get("12Gi")) << "once is enough";

  used_gi_ = 11;
  ASSERT_TRUE(Get("18Gi")) << cluster_.Trouble();
  used_gi_ = 15;
  ASSERT_TRUE(Get("20Gi")) << cluster_.Trouble();
  EXPECT_EQ(FieldOfCondition(cluster_, "VolumesNearlyFull", "message"), "");
  used_gi_ = 18;
  for (int i = 0; i < 5; ++i) cluster_.Pass();
  EXPECT_THAT(FieldOfCondition(cluster_, "VolumesNearlyFull", "message"),
              HasSubstr("raise the limit"));
  EXPECT_EQ(PodUidsOf(cluster_), pods);
  const Json object = cluster_.api.Peek(resources::kEtcdClusters, kCluster);
  EXPECT_FALSE(object["spec"]["storage"].contains("size")) << "the spec is the user's";
}

TEST_F(AutoGrowTest, ANewMemberGetsAVolumeAsLargeAsTheOthers) {
  used_gi_ = 7;
  ASSERT_TRUE(Get("12Gi")) << cluster_.Trouble();
  cluster_.ChangeSpec([](Json& spec) {
    spec["storage"].erase("autoGrow");  // expanded volumes keep their size
    spec["replicas"] = 4;
  });
  EXPECT_TRUE(Get("12Gi", 4)) << cluster_.Trouble();
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST(DatabaseUsageTest, ANearlyFullDatabaseIsReportedWithItsLargestPrefixes) {
  OperatedCluster cluster(5);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto warning_at = [&](int percent) {
    cluster.etcd.percent_of_quota = percent;
    cluster.clock.Advance(std::chrono::minutes(3));
    for (int i = 0; i < 3; ++i) cluster.Pass();
    return FieldOfCondition(cluster, "DatabaseNearlyFull", "message");
  };
  EXPECT_EQ(warning_at(75), "");
  EXPECT_THAT(warning_at(85),
              HasSubstr("85% of its quota; the largest prefixes are /jobs/ (870Mi"));
  EXPECT_THAT(warning_at(75), HasSubstr("/jobs/ (768Mi, 25% old revisions)"));
  EXPECT_EQ(warning_at(65), "");

  cluster.etcd.FillStore();
  EXPECT_EQ(warning_at(100), "");
  EXPECT_THAT(FieldOfCondition(cluster, "Degraded", "message"), HasSubstr("/jobs/ (1024Mi"));
}

TEST(QuotasTest, FollowTheSpecWithoutARestartAndLeaveManualOnesAlone) {
  OperatedCluster cluster(6);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  const auto pods = PodUidsOf(cluster);
  const auto quotas_become = [&](const std::string& text) {
    return Until(
        cluster, [&] { return cluster.etcd.quotas == text; }, 10);
  };
  cluster.ChangeSpec([](Json& spec) {
    spec["quotas"] = Json::parse(R"({"default":"1Mi","prefixes":[{"prefix":"/a/","limit":0}]})");
  });
  const std::string wanted = R"({"default":1048576,"prefixes":{"/a/":0}})";
  EXPECT_TRUE(quotas_become(wanted));
  cluster.etcd.quotas = "";
  EXPECT_TRUE(quotas_become(wanted));
  cluster.ChangeSpec([](Json& spec) { spec.erase("quotas"); });
  EXPECT_TRUE(quotas_become(""));
  EXPECT_TRUE(Until(
      cluster, [&] { return !cluster.Status().contains("quotas"); }, 10));
  cluster.etcd.quotas = wanted;
  EXPECT_FALSE(quotas_become(""));
  EXPECT_EQ(PodUidsOf(cluster), pods);
}

// ---- unfit members

class UnfitMemberTest : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
    names_ = cluster_.MemberNames();
  }
  static void Stall(OperatedCluster& cluster, const std::vector<std::string>& names) {
    cluster.after_look = [names](plan::Observed& observed) {
      for (plan::Slot& slot : observed.slots) {
        if (std::ranges::count(names, slot.object.meta.name) > 0)
          slot.unfit = UnfitReason::kDiskStalled;
      }
    };
  }
  void RunFor(std::chrono::seconds time) {
    for (int i = 0; i < 20; ++i) {
      cluster_.Pass();
      cluster_.clock.Advance(time / 20);
    }
  }

  OperatedCluster cluster_{7};
  std::vector<std::string> names_;
};

TEST_F(UnfitMemberTest, IsReportedAndReplacedAfterAGracePeriodOfItsOwn) {
  cluster_.after_look = [](plan::Observed& observed) { observed.slots[0].server.reset(); };
  RunFor(std::chrono::hours(1));
  Stall(cluster_, {names_[0]});
  RunFor({});
  EXPECT_THAT(FieldOfCondition(cluster_, "Degraded", "message"),
              HasSubstr(names_[0] + ": it is unfit: its disk does not complete writes"));
  EXPECT_EQ(cluster_.MemberNames(), names_);
  cluster_.clock.Advance(std::chrono::hours(1));
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_THAT(cluster_.MemberNames(), testing::Not(testing::Contains(names_[0])));
  EXPECT_THAT(cluster_.etcd.violations(), IsEmpty());
}

TEST_F(UnfitMemberTest, AScaleDownRemovesItAndNoWorkingMember) {
  for (const std::string& stalled : names_) {
    OperatedCluster cluster(7);
    ASSERT_TRUE(cluster.Converge());
    Stall(cluster, {stalled});
    cluster.ChangeSpec([](Json& spec) { spec["replicas"] = 2; });
    ASSERT_TRUE(Until(
        cluster, [&] { return cluster.MemberNames().size() == 2; }, 30));
    EXPECT_THAT(cluster.MemberNames(), testing::Not(testing::Contains(stalled)));
  }
}

TEST_F(UnfitMemberTest, AnUnfitMajorityIsALostQuorumAndNothingIsRemoved) {
  cluster_.ChangeSpec([](Json& spec) { spec["repair"]["quorumLoss"] = "Auto"; });
  const auto pods = PodUidsOf(cluster_);
  Stall(cluster_, {names_[0], names_[1]});
  RunFor(std::chrono::hours(2));
  EXPECT_EQ(FieldOfCondition(cluster_, "Available", "status"), "False");
  Stall(cluster_, {names_[0]});
  RunFor(std::chrono::minutes(1));
  EXPECT_EQ(PodUidsOf(cluster_), pods) << "the last one to recover gets its grace period";
}

TEST_F(UnfitMemberTest, OneWhoseDiskAloneIsFullIsReplacedEvenIfItExits) {
  cluster_.after_look = [](plan::Observed& observed) {
    observed.slots[0].unfit = UnfitReason::kDiskFull;
  };
  RunFor({});
  cluster_.after_look = [this](plan::Observed& observed) {
    for (plan::Slot& slot : observed.slots) {
      if (slot.object.meta.name != names_[0] || !slot.pod) continue;
      slot.server.reset();
      slot.pod->last_exit.emplace().code = 13;
    }
  };
  RunFor(std::chrono::minutes(5));
  ASSERT_TRUE(cluster_.Converge()) << cluster_.Trouble();
  EXPECT_THAT(cluster_.MemberNames(), testing::Not(testing::Contains(names_[0])));
}

// ---- rollback

class RollbackTest : public testing::Test {
 protected:
  static void AskFor(OperatedCluster& cluster, const char* version) {
    cluster.ChangeSpec([version](Json& spec) { spec["version"] = version; });
  }
  static bool HasGivenUp(OperatedCluster& cluster) {
    return Until(cluster, [&] {
      return FieldOfCondition(cluster, "Ready", "reason") == "UpdateFailed" &&
             kube::Number(cluster.Status(), "/readyReplicas") ==
                 static_cast<std::int64_t>(cluster.MemberNames().size());
    });
  }
};

TEST_F(RollbackTest, OnlyTheFirstMemberThatFailsIsRolledBack) {
  for (const int replicas : {3, 1}) {
    OperatedCluster cluster(4, replicas);
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    const auto before = PodUidsOf(cluster);
    cluster.etcd.broken_version = "0.1.7";
    AskFor(cluster, "0.1.7");
    ASSERT_TRUE(HasGivenUp(cluster)) << cluster.Trouble();
    const auto after = PodUidsOf(cluster);
    std::ptrdiff_t same = 0;
    for (const auto& [name, uid] : after) same += before.contains(name) && before.at(name) == uid;
    EXPECT_EQ(same, replicas - 1) << "only one pod was recreated, under its own name";
    EXPECT_EQ(PodsWith(cluster, "quorate:0.1.0"), replicas);
    EXPECT_EQ(kube::Text(cluster.Status(), "/phase"), "UpdateFailed");
    EXPECT_THAT(FieldOfCondition(cluster, "Stalled", "message"),
                HasSubstr("this version is broken"));
    EXPECT_THAT(FieldOfCondition(cluster, "Stalled", "message"),
                HasSubstr("\"rollback\":\"Manual\""));
    EXPECT_EQ(kube::Number(cluster.Status(), "/updatedReplicas"), 0);

    cluster.clock.Advance(std::chrono::hours(1));
    for (int i = 0; i < 60; ++i) cluster.Pass();
    EXPECT_EQ(PodUidsOf(cluster), after) << "it is not tried again";

    AskFor(cluster, "0.1.8");
    ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
    EXPECT_EQ(PodsWith(cluster, "quorate:0.1.8"), replicas);
    EXPECT_EQ(kube::Text(cluster.Status(), "/update/failed"), "");
    EXPECT_THAT(cluster.etcd.violations(), IsEmpty());
  }
}

TEST_F(RollbackTest, TheSameVersionIsTriedAgainOnRequest) {
  OperatedCluster cluster(5);
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.etcd.broken_version = "0.1.7";
  AskFor(cluster, "0.1.7");
  ASSERT_TRUE(HasGivenUp(cluster)) << cluster.Trouble();
  cluster.etcd.broken_version.clear();  // as if the image was pushed late
  cluster.ChangeSpec([](Json& spec) { spec["update"]["rollback"] = "Manual"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_EQ(PodsWith(cluster, "quorate:0.1.7"), 3);
}

TEST_F(RollbackTest, WithRollbackManualTheMemberWaitsForTheUser) {
  OperatedCluster cluster(6);
  cluster.ChangeSpec([](Json& spec) { spec["update"]["rollback"] = "Manual"; });
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  cluster.etcd.broken_version = "0.1.7";
  AskFor(cluster, "0.1.7");
  for (int i = 0; i < 200; ++i) cluster.Pass();
  EXPECT_EQ(PodsWith(cluster, "quorate:0.1.7"), 1) << cluster.Trouble();
  EXPECT_THAT(kube::Text(cluster.Status(), "/message"), HasSubstr("the spec to be corrected"));
  AskFor(cluster, "0.1.0");
  ASSERT_TRUE(cluster.Converge()) << cluster.Trouble();
  EXPECT_EQ(cluster.api.All(resources::kPersistentVolumeClaims, "db").size(), 3u)
      << "the member came back on its own volume";
}

}  // namespace
}  // namespace quorate::op::act
