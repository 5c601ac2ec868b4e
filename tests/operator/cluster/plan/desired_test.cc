// What a spec requires of pods, and which existing pods match it.
#include "operator/cluster/plan/desired.h"

#include <gtest/gtest.h>

#include <functional>

#include "operator/model/defaults_record.h"
#include "operator/model/served_spec.h"

namespace quorate::op::plan {
namespace {

constexpr const char* kRepository = "quorate.dev/quorate";

using Change = std::function<void(api::ClusterSpec&)>;

// For a cluster that the first release bootstrapped.
Desired Want(const Change& change = {}, const std::string& repository = kRepository) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.status.cluster_id = "cafe";
  cluster.spec.version = "0.1.0";
  cluster.spec.tls.mode = api::TlsMode::kNone;
  if (change) change(cluster.spec);
  const auto desired = MakeDesired(cluster, repository);
  EXPECT_TRUE(desired) << desired.error().message;
  return desired.ok() ? *desired : Desired();
}

// A pod as this operator creates it.
PodOrigin PodOf(const Desired& desired) {
  return {desired.revision, desired.image, /*pulled=*/true, desired.default_repository};
}

// A pod that the first release (commit 3178d3e) created, with the digest that it wrote.
PodOrigin OldPod(const char* revision) {
  return {revision, std::string(kRepository) + ":0.1.0", /*pulled=*/true, std::nullopt};
}

void AskForMuch(api::ClusterSpec& spec) {
  spec.config.snapshot_count = 5000;
  spec.config.heartbeat_interval = api::Duration(50);
  spec.config.election_timeout = api::Duration(500);
  spec.config.max_request_bytes = {"2Mi"};
  spec.config.log_level = api::LogLevel::kWarn;
  spec.resources.limits = {{"memory", {"1Gi"}}};
  spec.scheduling.anti_affinity = api::AntiAffinity::kRequired;
  spec.scheduling.node_selector = {{"disk", "ssd"}};
  spec.scheduling.tolerations = {{"dedicated", "Exists", "", "NoSchedule", 60}};
  spec.scheduling.priority_class_name = "high";
  spec.pod.labels = {{"team", "blue"}};
  spec.pod.annotations = {{"example.com/a", "b"}};
  spec.pod.termination_grace_period_seconds = 60;
  spec.image.pull_secrets = {{"registry"}};
}

void WriteOddly(api::ClusterSpec& spec) {
  spec.resources.requests = {{"cpu", {"0.5"}}, {"memory", {"1024Mi"}}};
  spec.config.max_request_bytes = {"1572864"};
}

// These are the digests that the first release wrote for these specs. Changing one would restart
// every member of every cluster when the operator is upgraded.
TEST(RevisionTest, PodsOfTheFirstReleaseKeepRunning) {
  EXPECT_EQ(Want().revision, "bc4fed521f");
  EXPECT_EQ(Want(AskForMuch).revision, "ae443095e1");
  EXPECT_TRUE(IsMadeFrom(Want(), OldPod("bc4fed521f")));
  EXPECT_TRUE(IsMadeFrom(Want(AskForMuch), OldPod("ae443095e1")));
  EXPECT_TRUE(IsMadeFrom(Want(WriteOddly), OldPod("3e431e7c91")));
  EXPECT_FALSE(IsMadeFrom(Want(WriteOddly), OldPod("bc4fed521f")));
  const auto always = [](api::ClusterSpec& s) { s.image.pull_policy = api::PullPolicy::kAlways; };
  EXPECT_TRUE(IsMadeFrom(Want(always), OldPod("bc4fed521f"))) << "it was not counted then";
}

TEST(RevisionTest, AnEqualQuantityInAnotherNotationRestartsNoMember) {
  const auto plainly = [](api::ClusterSpec& s) {
    s.resources.requests = {{"cpu", {"500m"}}, {"memory", {"1Gi"}}};
  };
  EXPECT_TRUE(IsMadeFrom(Want(WriteOddly), PodOf(Want(plainly))));
  EXPECT_TRUE(IsMadeFrom(Want(plainly), PodOf(Want(WriteOddly))));
}

TEST(RevisionTest, AutoCompactionIsApplied) {
  const auto with = [](const char* retention) {
    return Want([&](api::ClusterSpec& spec) {
             spec.config.auto_compaction = {api::CompactionMode::kPeriodic, retention};
           })
        .revision;
  };
  EXPECT_NE(with("1h"), Want().revision);
  EXPECT_NE(with("1h"), with("2h"));
}

TEST(RevisionTest, OldClustersKeepAllHistoryAndNewOnesKeepADay) {
  const auto for_ever = [](api::ClusterSpec& spec) {
    spec.config.auto_compaction = {api::CompactionMode::kPeriodic, "0"};
  };
  EXPECT_EQ(Want(for_ever).revision, Want().revision)
      << "setting the value explicitly restarts no member";
  api::EtcdCluster fresh;
  fresh.meta.name = "a";
  fresh.spec.version = "0.1.0";
  fresh.spec.tls.mode = api::TlsMode::kNone;
  EXPECT_EQ(MakeDesired(fresh, kRepository)->spec().config.auto_compaction->retention, "24h");
  for_ever(fresh.spec);
  EXPECT_EQ(MakeDesired(fresh, kRepository)->revision, Want().revision);
}

// The members that still have the previous spec must not be touched, whatever it contained.
TEST(RevisionTest, ARollbackHasTheRevisionOfThePreviousSpec) {
  const auto grows = [](api::ClusterSpec& spec) { spec.storage.auto_grow = {{"64Gi"}, 80}; };
  for (const Change& change : {Change(), Change(AskForMuch), Change(WriteOddly), Change(grows)}) {
    const Desired previous = Want(change);
    api::EtcdCluster cluster = previous.cluster;
    cluster.spec.version = "0.1.7";
    cluster.spec.config.snapshot_count = 777;
    cluster.spec.storage.size = {"16Gi"};
    cluster.spec.storage.auto_grow.reset();
    cluster.spec.replicas = 5;
    cluster.status.update = {.served = previous.revision,
                             .served_spec = model::WritePodParts(previous.spec()),
                             .failed = MakeDesired(cluster, kRepository)->revision};
    const Desired back = *MakeDesired(cluster, kRepository);
    EXPECT_EQ(back.revision, previous.revision);
    EXPECT_EQ(back.given_up, cluster.status.update.failed);
    EXPECT_EQ(back.image, previous.image);
    EXPECT_EQ(back.spec().replicas, 5) << "a field that does not affect pods applies at once";
    cluster.spec.update.rollback = api::Automation::kManual;
    EXPECT_EQ(MakeDesired(cluster, kRepository)->given_up, "");
  }
}

TEST(RevisionTest, APullPolicyChangeIsApplied) {
  const auto never = [](api::ClusterSpec& s) { s.image.pull_policy = api::PullPolicy::kNever; };
  EXPECT_FALSE(IsMadeFrom(Want(never), PodOf(Want())));
  EXPECT_FALSE(IsMadeFrom(Want(), PodOf(Want(never))));
}

// A wrong mirror in the operator's values stopped every cluster of one within seconds.
TEST(RevisionTest, ANewDefaultRepositoryAppliesOnlyToNewPods) {
  const Desired now = Want({}, "mirror.example.com/quorate");
  EXPECT_TRUE(IsMadeFrom(now, PodOf(Want())));
  EXPECT_TRUE(IsMadeFrom(now, OldPod("bc4fed521f")));
  EXPECT_FALSE(IsMadeFrom(now, PodOf(Want(AskForMuch)))) << "other changes are still applied";
  PodOrigin stuck = PodOf(Want());
  stuck.pulled = false;
  EXPECT_FALSE(IsMadeFrom(now, stuck)) << "the new repository may fix the pod";
}

TEST(RevisionTest, SettingOrClearingTheRepositoryIsApplied) {
  const auto mirror = [](api::ClusterSpec& s) { s.image.repository = "mirror/quorate"; };
  EXPECT_FALSE(IsMadeFrom(Want(mirror), PodOf(Want())));
  EXPECT_FALSE(IsMadeFrom(Want(), PodOf(Want(mirror))));
  const auto same = [](api::ClusterSpec& s) { s.image.repository = kRepository; };
  EXPECT_TRUE(IsMadeFrom(Want(same), PodOf(Want())));
}

// The schema of the first release accepted such a spec. Its members still need their operator.
TEST(DesiredTest, ASpecThatGivesAnInvalidPodDoesNotStopTheOperator) {
  const Desired desired = Want([](api::ClusterSpec& s) {
    s.pod.labels = {{"probe", "/metrics"}};
    s.resources.requests["cpu"] = {"2"};
    s.resources.limits["cpu"] = {"500m"};
    s.image.repository = "quorate.dev/quorate:0.1.0";
  });
  EXPECT_FALSE(desired.revision.empty());
}

TEST(DesiredTest, ManualIsAnAliasOfOff) {
  const Desired desired =
      Want([](api::ClusterSpec& s) { s.repair.policy = api::Automation::kManual; });
  EXPECT_EQ(desired.spec().repair.policy, api::Automation::kOff);
}

// Want() is a cluster that the first release bootstrapped. That release never moved a healthy
// member, and did nothing about a full database.
TEST(DesiredTest, NewDefaultsDoNotApplyToOldClustersUnlessTheSpecSetsThem) {
  EXPECT_EQ(Want().spec().scheduling.rebalance, std::nullopt);
  EXPECT_EQ(Want().spec().maintenance.no_space, std::nullopt);
  const Desired asked = Want([](api::ClusterSpec& s) {
    s.scheduling.rebalance = s.maintenance.no_space = api::Automation::kAuto;
  });
  EXPECT_EQ(asked.spec().scheduling.rebalance, api::Automation::kAuto);
  EXPECT_EQ(asked.spec().maintenance.no_space, api::Automation::kAuto);
  EXPECT_EQ(asked.revision, Want().revision) << "setting the value explicitly restarts no member";

  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.spec.version = "0.1.0";
  EXPECT_EQ(MakeDesired(cluster, kRepository)->spec().maintenance.no_space, api::Automation::kAuto);
  // It took over the data of another cluster, whose history must be kept.
  cluster.status.defaults = model::DefaultsRecord(cluster, /*newborn=*/false);
  cluster.status.cluster_id = "cafe";
  const Desired adopting = MakeDesired(cluster, kRepository).value();
  EXPECT_EQ(adopting.spec().config.auto_compaction, std::nullopt);
  EXPECT_EQ(adopting.spec().maintenance.no_space, std::nullopt);
  EXPECT_EQ(adopting.spec().scheduling.rebalance, api::Automation::kAuto);
}

TEST(DesiredTest, UserIdsComeFromTheOperatorUnlessTheSpecSetsThem) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.spec.version = "0.1.0";
  cluster.spec.tls.mode = api::TlsMode::kNone;
  EXPECT_EQ(MakeDesired(cluster, kRepository)->user_ids, api::UserIds::kFixed);
  const auto assigned = MakeDesired(cluster, kRepository, api::UserIds::kAssigned);
  EXPECT_EQ(assigned->user_ids, api::UserIds::kAssigned);
  EXPECT_EQ(assigned->revision, MakeDesired(cluster, kRepository)->revision);
  cluster.spec.pod.user_ids = api::UserIds::kFixed;
  EXPECT_EQ(MakeDesired(cluster, kRepository, api::UserIds::kAssigned)->user_ids,
            api::UserIds::kFixed);
}

TEST(DescribeChangesTest, NamesTheFieldsOfSpecPodWithoutTheirValues) {
  const std::string none = R"({"version":"1"})";
  const std::string first = R"({"pod":{"annotations":{"token":"a"}},"version":"1"})";
  const std::string second = R"({"pod":{"annotations":{"token":"b"}},"version":"2"})";
  EXPECT_EQ(model::DescribeChanges(none, first), "pod");
  EXPECT_EQ(model::DescribeChanges(first, none), "pod to unset");
  EXPECT_EQ(model::DescribeChanges(first, second),
            R"(pod.annotations.token, version from "1" to "2")");
}

}  // namespace
}  // namespace quorate::op::plan
