// The whole operator with an EtcdFleet that selects namespaces, each of which has one cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "tests/operator/app/scene.h"
#include "tests/support/env_number.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
namespace resources = kube::resources;

const kube::ObjectRef kFleet{"quorate-system", "all"};
const Json kBadDefaults = {{"scheduling", {{"nodeSelector", {{"disk", "sdd"}}}}}};
const Json kGoodDefaults = {{"config", {{"maxTxnOps", 500}}}};
constexpr const char* kGoodFlag = "--max-txn-ops=500";

class CrossNamespaceFleetTest : public testing::Test {
 protected:
  static std::string Tenant(int number) { return "t" + std::to_string(1000 + number).substr(1); }

  void AddNamespace(const std::string& name, const std::string& stage) {
    Json object = kube::MakeObject(resources::kNamespaces, {"", name});
    object["metadata"]["labels"]["stage"] = stage;
    scene_.api.Put(resources::kNamespaces, object);
  }
  void Put(const kube::Resource& resource, const kube::ObjectRef& ref, Json spec) {
    scene_.cluster_ref.ns = ref.ns;
    scene_.Put(resource, ref.name, std::move(spec));
    scene_.cluster_ref = Scene::kRef;
  }
  void Edit(const kube::Resource& resource, const kube::ObjectRef& ref, const char* field,
            const Json& value) {
    scene_.api.Mutate(resource, ref, [&](Json& object) {
      object["spec"][field] = value;
      object["metadata"]["generation"] = kube::Number(object, "/metadata/generation") + 1;
    });
  }
  void SetDefaults(const Json& defaults) {
    Edit(resources::kEtcdFleets, kFleet, "defaults", defaults);
  }
  // The namespace "other" has a cluster too, and is not selected.
  void Start(int tenants, int max_updating, int replicas = 1) {
    AddNamespace(kFleet.ns, "none");
    for (int i = 0; i <= tenants; ++i) {
      const std::string ns = i < tenants ? Tenant(i) : "other";
      AddNamespace(ns, i < tenants ? "production" : "test");
      Put(resources::kEtcdClusters, {ns, "a"},
          {{"replicas", replicas}, {"version", "0.1.0"}, {"tls", {{"mode", "None"}}}});
    }
    const Json production = {{"key", "stage"}, {"operator", "In"}, {"values", {"production"}}};
    Put(resources::kEtcdFleets, kFleet,
        {{"maxUpdating", max_updating},
         {"namespaceSelector", {{"matchExpressions", Json::array({production})}}}});
    ASSERT_TRUE(scene_.Until([&] { return IsDone() && NotReady().empty(); })) << Fleet();
    scene_.Pass(30);
    scene_.after_each_second = [this] {
      const std::set<std::string> now = NotReady();
      most_not_ready_ = std::max(most_not_ready_, now.size());
      disrupted_.insert(now.begin(), now.end());
      has_stopped_ |= Message().find("has stopped") != std::string::npos;
    };
  }

  Json Fleet(const kube::ObjectRef& ref = kFleet) const {
    return scene_.api.Peek(resources::kEtcdFleets, ref)["status"];
  }
  std::string Reason(const kube::ObjectRef& ref = kFleet) const {
    return kube::Text(Fleet(ref), "/conditions/0/reason");
  }
  std::string Message() const { return kube::Text(Fleet(), "/conditions/0/message"); }
  bool IsDone() const { return Reason() == "AllClustersReady"; }
  Json StatusOf(const std::string& ns) const {
    return scene_.api.Peek(resources::kEtcdClusters, {ns, "a"})["status"];
  }
  // The namespaces in which a member does not serve, by their pods alone.
  std::set<std::string> NotReady() {
    std::map<std::string, std::int64_t> missing;
    for (const auto& cluster : scene_.api.List(resources::kEtcdClusters, ""))
      missing[kube::Namespace(cluster->json())] = kube::Number(cluster->json(), "/spec/replicas");
    for (const auto& pod : scene_.api.List(resources::kPods, ""))
      missing[kube::Namespace(pod->json())] -=
          scene_.servers().Ready(kube::Uid(pod->json())) ? 1 : 0;
    std::set<std::string> names;
    for (const auto& [ns, count] : missing) {
      if (count > 0) names.insert(ns);
    }
    return names;
  }
  int CountPods(const std::string& text, const std::string& ns = "") const {
    return static_cast<int>(
        std::ranges::count_if(scene_.api.List(resources::kPods, ns), [&](const auto& pod) {
          return pod->json()["spec"].dump().find(text) != std::string::npos;
        }));
  }
  bool Reaches(const std::string& text, int pods) {
    scene_.Pass(60);
    return scene_.Until([&] { return IsDone() && CountPods(text) == pods; }, 6000);
  }

  Scene scene_;
  std::size_t most_not_ready_ = 0;
  std::set<std::string> disrupted_;
  bool has_stopped_ = false;  // by the fleet's message
};

TEST_F(CrossNamespaceFleetTest, ABadDefaultReachesNoArchiveOrBackupOfAClusterThatWaits) {
  Start(3, 1);
  for (int i = 0; i < 3; ++i) {
    Json claim = kube::MakeObject(resources::kPersistentVolumeClaims, {Tenant(i), "backups"});
    claim["spec"]["accessModes"] = {"ReadWriteMany"};
    scene_.api.Put(resources::kPersistentVolumeClaims, claim);
    Put(resources::kEtcdBackupStores, {Tenant(i), "s"}, {{"pvc", {{"claimName", "backups"}}}});
    Edit(resources::kEtcdClusters, {Tenant(i), "a"}, "archive", {{"storeRef", {{"name", "s"}}}});
  }
  scene_.Pass(180);
  const auto archiver = [&] { return scene_.api.Peek(resources::kPods, {Tenant(2), "a-archive"}); };
  const std::string uid = kube::Uid(archiver());
  ASSERT_NE(uid, "");

  SetDefaults(kBadDefaults);
  scene_.Pass(120);
  Put(resources::kEtcdBackups, {Tenant(2), "b"},
      {{"clusterRef", {{"name", "a"}}}, {"storeRef", {{"name", "s"}}}});
  scene_.Pass(120);
  EXPECT_THAT(disrupted_, ElementsAre(Tenant(0)));
  EXPECT_EQ(kube::Uid(archiver()), uid);
  EXPECT_EQ(kube::Text(scene_.api.Peek(resources::kEtcdBackups, {Tenant(2), "b"}), "/status/phase"),
            "Completed");

  SetDefaults({{"scheduling", {{"priorityClassName", "high"}}}});
  scene_.Pass(60);
  ASSERT_TRUE(scene_.Until([&] { return IsDone(); }, 6000)) << Fleet();
  scene_.Pass(30);
  EXPECT_EQ(kube::Text(archiver(), "/spec/priorityClassName"), "high");
}

TEST_F(CrossNamespaceFleetTest, ABadDefaultStopsAtMostMaxUpdatingClustersAndAGoodOneReachesAll) {
  const auto tenants = static_cast<int>(test::EnvNumber("QUORATE_NAMESPACES", 8));
  const int most = std::max(2, tenants / 20);
  Start(tenants, most);
  SetDefaults(kBadDefaults);
  scene_.Pass(120);
  scene_.StartOperator();
  scene_.Pass(1200);
  ASSERT_EQ(disrupted_.size(), static_cast<std::size_t>(most));
  const std::string broken = *disrupted_.begin();
  EXPECT_THAT(Message(), HasSubstr("the rollout has stopped at " + broken + "/a"));
  int waiting = 0;
  while (disrupted_.contains(Tenant(waiting))) ++waiting;
  EXPECT_THAT(StatusOf(Tenant(waiting)).dump(),
              AllOf(HasSubstr("a turn in EtcdFleet quorate-system/all"), Not(HasSubstr(broken))));

  SetDefaults(Json::object());
  ASSERT_TRUE(Reaches("sdd", 0)) << Fleet();
  EXPECT_THAT(NotReady(), ElementsAre());
  EXPECT_EQ(disrupted_.size(), static_cast<std::size_t>(most));

  has_stopped_ = false;
  SetDefaults(kGoodDefaults);
  scene_.Pass(20);
  scene_.StartOperator();
  ASSERT_TRUE(Reaches(kGoodFlag, tenants)) << Fleet();
  EXPECT_EQ(most_not_ready_, static_cast<std::size_t>(most));
  EXPECT_FALSE(has_stopped_);
  EXPECT_FALSE(disrupted_.contains("other"));
  EXPECT_EQ(Fleet()["namespaces"], tenants);
  EXPECT_EQ(Fleet()["inherited"], Json({{"config.maxTxnOps", tenants}}));
}

TEST_F(CrossNamespaceFleetTest, TheNextNamespaceWaitsForTheCanary) {
  Start(2, 1, /*replicas=*/3);
  Json defaults = kGoodDefaults;
  defaults["update"]["canary"] = "5m";
  SetDefaults(defaults);
  scene_.Pass(280);
  EXPECT_EQ(CountPods(kGoodFlag), 1);
  EXPECT_TRUE(Reaches(kGoodFlag, 6)) << Fleet();
  EXPECT_EQ(most_not_ready_, 1U);
}

TEST_F(CrossNamespaceFleetTest, ASpecWinsOverALocalFleetAndThatOverThisOne) {
  Start(2, 1);
  Put(resources::kEtcdFleets, {"t000", "own"},
      {{"defaults", {{"config", {{"maxTxnOps", 600}, {"snapshotCount", 600}}}}}});
  Edit(resources::kEtcdClusters, {"t000", "a"}, "config", {{"snapshotCount", 700}});
  SetDefaults({{"config", {{"maxTxnOps", 500}, {"snapshotCount", 500}, {"readOnly", true}}}});
  ASSERT_TRUE(Reaches("--snapshot-count", 3)) << Fleet();
  EXPECT_EQ(CountPods("--max-txn-ops=600", "t000") + CountPods("--snapshot-count=700", "t000"), 2);
  EXPECT_EQ(CountPods(kGoodFlag, "t001") + CountPods("--snapshot-count=500", "t001"), 2);
  EXPECT_EQ(StatusOf("t000")["fleet"]["sources"], Json::parse(R"([
    {"name": "own", "defaults": {"config": {"maxTxnOps": 600}}},
    {"name": "quorate-system/all", "defaults": {"config": {"readOnly": true}}}])"));
  EXPECT_EQ(Fleet()["inherited"],
            Json({{"config.maxTxnOps", 1}, {"config.snapshotCount", 1}, {"config.readOnly", 2}}));
  EXPECT_EQ(Reason({"t000", "own"}), "AllClustersReady");
}

TEST_F(CrossNamespaceFleetTest, ATenantsPausedFleetHoldsUpOnlyItsOwnCluster) {
  Start(3, 1);
  Put(resources::kEtcdFleets, {"t000", "own"}, {{"maxUpdating", 0}});
  SetDefaults(kGoodDefaults);
  scene_.Pass(300);
  EXPECT_EQ(CountPods(kGoodFlag), 2);
  EXPECT_THAT(Message(), HasSubstr("another fleet holds t000/a"));
  Edit(resources::kEtcdFleets, {"t000", "own"}, "maxUpdating", 1);
  EXPECT_TRUE(Reaches(kGoodFlag, 3)) << Fleet();
}

TEST_F(CrossNamespaceFleetTest, ATenantsBrokenClusterIsNamedAndCanBeSkipped) {
  Start(3, 1);
  Edit(resources::kEtcdClusters, {"t000", "a"}, "scheduling", kBadDefaults["scheduling"]);
  SetDefaults(kGoodDefaults);
  scene_.Pass(1200);
  EXPECT_EQ(CountPods(kGoodFlag, "t001") + CountPods(kGoodFlag, "t002"), 0);
  EXPECT_THAT(Message(), HasSubstr("annotate --overwrite etcdfleet all quorate.dev/skip=t000/a"));
  scene_.api.Mutate(resources::kEtcdFleets, kFleet, [](Json& fleet) {
    fleet["metadata"]["annotations"]["quorate.dev/skip"] = "t000/a";
  });
  ASSERT_TRUE(scene_.Until([&] { return IsDone(); })) << Fleet();
  EXPECT_EQ(CountPods(kGoodFlag, "t001") + CountPods(kGoodFlag, "t002"), 2);
  Edit(resources::kEtcdClusters, {"t000", "a"}, "scheduling", Json::object());
  EXPECT_TRUE(scene_.Until([&] { return NotReady().empty(); })) << "its owner can still repair it";
}

TEST_F(CrossNamespaceFleetTest, SuchAFleetInATenantsNamespaceIsRefused) {
  Start(2, 1);
  Put(resources::kEtcdFleets, {"t000", "a-first"},
      {{"namespaceSelector", Json::object()}, {"defaults", kGoodDefaults}});
  scene_.Pass(120);
  EXPECT_EQ(Reason({"t000", "a-first"}), "NotInOperatorNamespace");
  EXPECT_EQ(kube::Number(Fleet({"t000", "a-first"}), "/clusters"), 0);
  EXPECT_EQ(CountPods(kGoodFlag), 0);
  EXPECT_THAT(disrupted_, ElementsAre());
}

TEST_F(CrossNamespaceFleetTest, ClustersThatAreNoLongerSelectedKeepTheDefaults) {
  Start(4, 1);
  SetDefaults(kGoodDefaults);
  ASSERT_TRUE(Reaches(kGoodFlag, 4)) << Fleet();
  Edit(resources::kEtcdFleets, kFleet, "namespaceSelector", {{"matchLabels", {{"stage", "typo"}}}});
  scene_.Pass(120);
  EXPECT_EQ(CountPods(kGoodFlag), 4);
  EXPECT_THAT(kube::Text(StatusOf("t003"), "/fleet/problem"), HasSubstr("no longer selects"));
  Put(resources::kEtcdFleets, {kFleet.ns, "empty"}, {{"namespaceSelector", Json::object()}});
  EXPECT_TRUE(Reaches(kGoodFlag, 0)) << Fleet();
  EXPECT_EQ(most_not_ready_, 1U);
}

TEST_F(CrossNamespaceFleetTest, DeletingTheFleetDoesNotReleaseAStoppedRollout) {
  Start(4, 1);
  SetDefaults(kBadDefaults);
  scene_.Pass(120);
  scene_.api.Inject({.target_part = "/etcdfleets?", .times = 3});
  scene_.StartOperator();
  scene_.Pass(60);
  scene_.api.Remove(resources::kEtcdFleets, kFleet);
  scene_.Pass(300);
  EXPECT_EQ(disrupted_.size(), 1U);
  Put(resources::kEtcdFleets, kFleet, {{"namespaceSelector", Json::object()}});
  EXPECT_TRUE(Reaches("sdd", 0)) << Fleet();
  EXPECT_EQ(disrupted_.size(), 1U);
}

TEST_F(CrossNamespaceFleetTest, AnOperatorInAnotherNamespaceDoesNotCallTheFleetDeleted) {
  Start(1, 1);
  SetDefaults(kGoodDefaults);
  ASSERT_TRUE(Reaches(kGoodFlag, 1)) << Fleet();
  scene_.operator_namespace = "other";
  scene_.StartOperator();
  scene_.Pass(120);
  EXPECT_THAT(kube::Text(StatusOf("t000"), "/fleet/problem"),
              HasSubstr("is not in the namespace of this operator"));
  EXPECT_EQ(CountPods(kGoodFlag), 1);
}

TEST_F(CrossNamespaceFleetTest, ItTakesOverTheFieldsOfADeletedLocalFleet) {
  Start(1, 1);
  Put(resources::kEtcdFleets, {"t000", "own"}, {{"defaults", {{"config", {{"maxTxnOps", 600}}}}}});
  SetDefaults(kGoodDefaults);
  ASSERT_TRUE(Reaches("--max-txn-ops=600", 1)) << Fleet();
  scene_.api.Remove(resources::kEtcdFleets, {"t000", "own"});
  ASSERT_TRUE(Reaches(kGoodFlag, 1)) << Fleet();
  EXPECT_EQ(StatusOf("t000")["fleet"]["name"], "quorate-system/all");
  EXPECT_FALSE(StatusOf("t000")["fleet"].contains("problem"));
}

TEST_F(CrossNamespaceFleetTest, NoMemberRestartsIfTheFleetOrThePermissionIsLost) {
  Start(2, 1);
  SetDefaults(kGoodDefaults);
  ASSERT_TRUE(Reaches(kGoodFlag, 2)) << Fleet();
  disrupted_.clear();
  scene_.api.Inject({.target_part = "/api/v1/namespaces?",
                     .status = 403,
                     .times = 100'000,
                     .reason = "Forbidden"});
  scene_.StartOperator();
  scene_.Pass(120);
  EXPECT_EQ(Reason(), "NamespacesForbidden");
  EXPECT_THAT(kube::Text(StatusOf("t000"), "/fleet/problem"), HasSubstr("may not read Namespaces"));
  scene_.api.Remove(resources::kEtcdFleets, kFleet);
  scene_.Pass(120);
  EXPECT_THAT(kube::Text(StatusOf("t000"), "/fleet/problem"), HasSubstr("no longer exists"));
  EXPECT_EQ(CountPods(kGoodFlag), 2);
  EXPECT_THAT(disrupted_, ElementsAre());
}

TEST_F(CrossNamespaceFleetTest, ItSelectsOnlyWatchedNamespacesWhichNeedNotIncludeItsOwn) {
  Start(3, 1);
  scene_.watched_namespaces = {"t000", "t001"};
  scene_.StartOperator();
  SetDefaults(kGoodDefaults);
  ASSERT_TRUE(Reaches(kGoodFlag, 2)) << Fleet();
  EXPECT_EQ(Fleet()["clusters"], 2);
  EXPECT_EQ(CountPods(kGoodFlag, "t002"), 0);
}

TEST_F(CrossNamespaceFleetTest, AFleetWithoutAVersionAcceptsTheFlagsOfItsClusters) {
  Start(1, 1);
  SetDefaults({{"config", {{"extraArgs", {{"watch-progress-notify-interval", "5s"}}}}}});
  EXPECT_TRUE(Reaches("--watch-progress-notify-interval=5s", 1)) << Fleet();
}

}  // namespace
}  // namespace quorate::op::app
