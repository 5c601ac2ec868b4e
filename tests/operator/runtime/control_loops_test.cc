#include "operator/runtime/control_loops.h"

#include <gtest/gtest.h>

#include "foundation/io/real_clock.h"
#include "foundation/io/real_random.h"
#include "operator/runtime/health.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"
#include "tests/support/wait.h"

namespace quorate::op::runtime {
namespace {

using kube::Json;
using kube::ObjectRef;
namespace resources = kube::resources;

// Copies data.in to data.out of every config map, and remembers its calls.
class Copier : public Reconciler {
 public:
  explicit Copier(kube::Client& client) : client_(client) {}

  Result<Requeue> Reconcile(const ObjectRef& ref) override {
    ++calls;
    auto object = client_.Get(resources::kConfigMaps, ref);
    if (!object.ok() && kube::IsNotFound(object.error())) return Requeue{};
    if (!object.ok()) return std::move(object).error();
    const std::string in = kube::Text(*object, "/data/in");
    if (kube::Text(*object, "/data/out") == in) return Requeue{};
    (*object)["data"]["out"] = in;
    TRY(client_.Update(resources::kConfigMaps, *object));
    return Requeue{};
  }
  std::atomic<int> calls{0};

 private:
  kube::Client& client_;
};

std::vector<ObjectRef> Itself(const Json& object) {
  return {kube::RefOf(object)};
}

void PutMap(sim::KubeApi& api, const std::string& name) {
  Json object = kube::MakeObject(resources::kConfigMaps, {"default", name});
  object["data"]["in"] = name;
  api.Put(resources::kConfigMaps, object);
}

std::string OutOf(const sim::KubeApi& api, const std::string& name) {
  return kube::Text(api.Peek(resources::kConfigMaps, {"default", name}), "/data/out");
}

TEST(ControlLoopsTest, PumpProcessesAllWorkAndThenIsIdle) {
  sim::Clock clock;
  sim::Prng random(1);
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  ControlLoops loops(client, clock, random, metrics, nullptr, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  PutMap(api, "a");
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(OutOf(api, "a"), "a");
  const auto writes = api.writes().size();
  const auto reads = api.reads();
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(api.writes().size(), writes);
  EXPECT_EQ(api.reads(), reads) << "a settled world costs nothing";
}

TEST(ControlLoopsTest, AnExceptionFailsOnlyItsOwnObjectWhichIsRetried) {
  class Thrower final : public Copier {
   public:
    using Copier::Copier;
    Result<Requeue> Reconcile(const ObjectRef& ref) override {
      if (ref.name == bad) Json::array()["key"] = 1;
      return Copier::Reconcile(ref);
    }
    std::string bad = "a";
  };
  sim::Clock clock;
  sim::Prng random(1);
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  ControlLoops loops(client, clock, random, metrics, nullptr, {});
  Thrower thrower(client);
  Controller& controller = loops.AddController("copy", thrower);
  loops.Watch(resources::kConfigMaps, "", controller,
              [](const Json& object) { return Itself(object.at("absent")); });
  loops.Watch(resources::kConfigMaps, "", controller, Itself);
  PutMap(api, "a");
  PutMap(api, "b");
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(OutOf(api, "a"), "");
  EXPECT_EQ(OutOf(api, "b"), "b");
  EXPECT_NE(metrics.Render().find(R"(reconcile_errors_total{controller="copy"} 1)"),
            std::string::npos);
  thrower.bad.clear();
  clock.Advance(std::chrono::minutes(1));
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(OutOf(api, "a"), "a");
}

// An operator that is newer than the CustomResourceDefinitions still reconciles its clusters.
TEST(ControlLoopsTest, AMissingCrdBlocksOnlyItsOwnController) {
  sim::Clock clock;
  sim::Prng random(1);
  sim::KubeApi api(clock, 1);
  api.Inject({.target_part = "/etcdrestores", .status = 404, .times = 1000, .reason = "NotFound"});
  kube::Client client(api, clock, {});
  Metrics metrics;
  ControlLoops loops(client, clock, random, metrics, nullptr, {});
  Copier copier(client);
  Copier idle(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  loops.Watch(resources::kEtcdRestores, "", loops.AddController("restore", idle), Itself);
  PutMap(api, "a");
  loops.Pump();
  EXPECT_EQ(copier.calls, 0) << "the other CRDs are required";
  loops.MarkOptional(resources::kEtcdRestores);
  loops.Pump();
  EXPECT_EQ(OutOf(api, "a"), "a");
  api.ClearFaults();
  Json restore = kube::MakeObject(resources::kEtcdRestores, {"default", "r"});
  restore["spec"] = {{"clusterRef", {{"name", "a"}}}, {"undo", true}};
  api.Put(resources::kEtcdRestores, restore);
  clock.Advance(std::chrono::minutes(2));
  loops.Pump();
  EXPECT_EQ(idle.calls, 1) << "it was installed later";
}

// The operator watches the namespaces "default" and "shop".
class WatchedNamespacesTest : public testing::Test {
 protected:
  WatchedNamespacesTest() {
    api_.Put(resources::kNamespaces, kube::MakeObject(resources::kNamespaces, {"", "shop"}));
    Controller& controller = loops_.AddController("copy", copier_);
    const auto nothing = [](const Json&) { return std::vector<ObjectRef>(); };
    loops_.Watch(resources::kConfigMaps, "", controller, Itself);
    loops_.Watch(resources::kPods, "", controller, nothing);
    loops_.Watch(resources::kEtcdFleets, "", controller, nothing);
    loops_.MarkOptional(resources::kEtcdFleets);
    loops_.AddChecks(health_);
    PutMap(api_, "a");
    Json map = kube::MakeObject(resources::kConfigMaps, {"shop", "b"});
    map["data"]["in"] = "b";
    api_.Put(resources::kConfigMaps, map);
  }

  void Forbid(const std::string& path) {
    api_.Inject({.target_part = path, .status = 403, .times = 100'000, .reason = "Forbidden"});
  }
  void RunFor(int seconds) {
    for (int i = 0; i < seconds; ++i) {
      loops_.Pump();
      clock_.Advance(std::chrono::seconds(1));
    }
  }
  bool ServesShop() const {
    return kube::Text(api_.Peek(resources::kConfigMaps, {"shop", "b"}), "/data/out") == "b";
  }
  bool Exports(const std::string& line) const {
    return metrics_.Render().find("quorate_operator_namespace_served" + line) != std::string::npos;
  }

  sim::Clock clock_;
  sim::Prng random_{1};
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  Metrics metrics_;
  Health health_{metrics_};
  Copier copier_{client_};
  ControlLoops loops_{client_,  clock_,  random_,
                      metrics_, nullptr, {.namespaces = {"default", "shop"}}};
};

TEST_F(WatchedNamespacesTest, ADeletedNamespaceBlocksNoOtherAndIsServedWhenRecreated) {
  Forbid("/namespaces/shop/");
  RunFor(1);
  EXPECT_EQ(OutOf(api_, "a"), "a");
  EXPECT_EQ(health_.Get("/readyz").status, 200) << health_.Get("/readyz").body;
  EXPECT_TRUE(Exports("{namespace=\"shop\"} 0"));
  EXPECT_TRUE(Exports("{namespace=\"default\"} 1"));
  RunFor(120);
  api_.ClearFaults();
  for (int i = 0; i < 60; ++i) {
    RunFor(1);
    ASSERT_TRUE(loops_.synced()) << "the other namespace is served meanwhile";
    ASSERT_EQ(health_.Get("/readyz").status, 200);
  }
  EXPECT_TRUE(ServesShop());
  EXPECT_TRUE(Exports("{namespace=\"shop\"} 1"));
}

TEST_F(WatchedNamespacesTest, NothingIsReconciledFromCachesThatAreIncomplete) {
  Forbid("/namespaces/shop/pods");
  RunFor(60);
  EXPECT_FALSE(ServesShop());
  EXPECT_EQ(OutOf(api_, "a"), "a");
}

// A cluster that is reconciled without its EtcdFleet loses the fleet's defaults.
TEST_F(WatchedNamespacesTest, AnOptionalKindIsListedAgainBeforeANamespaceIsServedAgain) {
  api_.Put(resources::kEtcdFleets, kube::MakeObject(resources::kEtcdFleets, {"shop", "f"}));
  Forbid("/namespaces/shop/etcdfleets");
  Forbid("/namespaces/shop/pods");
  RunFor(120);
  api_.ClearFaults();
  for (int i = 0; i < 60 && !ServesShop(); ++i) RunFor(1);
  EXPECT_TRUE(ServesShop());
  EXPECT_TRUE(loops_.caches().Get(resources::kEtcdFleets, {"shop", "f"}).ok());
}

TEST_F(WatchedNamespacesTest, AnOperatorThatCanServeNoneIsNotReady) {
  Forbid("/namespaces/");
  RunFor(1);
  EXPECT_EQ(health_.Get("/readyz").status, 500);
}

TEST(ControlLoopsTest, AFailureIsTriedAgainLater) {
  sim::Clock clock;
  sim::Prng random(1);
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  ControlLoops loops(client, clock, random, metrics, nullptr, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  PutMap(api, "a");
  api.Inject({.method = "PUT", .status = 409, .times = 2, .reason = "Conflict"});
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(OutOf(api, "a"), "");
  for (int i = 0; i < 5; ++i) {
    clock.Advance(std::chrono::milliseconds(50));
    EXPECT_TRUE(loops.Pump());
  }
  EXPECT_EQ(OutOf(api, "a"), "a");
}

TEST(ControlLoopsTest, OnlyTheLeaderActsAndAStandbyIsReady) {
  sim::Clock clock;
  sim::Prng random(1);
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  LeaderElection::Options options;
  options.identity = "other";
  LeaderElection other(client, clock, random, options);
  other.Step();
  options.identity = "mine";
  LeaderElection mine(client, clock, random, options);
  ControlLoops loops(client, clock, random, metrics, &mine, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  Health health(metrics);
  loops.AddChecks(health);
  EXPECT_EQ(health.Get("/readyz").status, 500);
  PutMap(api, "a");
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(copier.calls, 0);
  EXPECT_EQ(health.Get("/readyz").status, 200);
  other.Release();
  clock.Advance(std::chrono::seconds(5));
  EXPECT_TRUE(loops.Pump());
  EXPECT_EQ(OutOf(api, "a"), "a") << "what came before its turn is not forgotten";
}

TEST(ControlLoopsTest, RunWorksInThreadsUntilItIsStopped) {
  io::RealClock clock;
  io::RealRandom random;
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  ControlLoops loops(client, clock, random, metrics, nullptr, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  Status ended = Error{Code::kUnknown, "still running"};
  std::thread runner([&] { ended = loops.Run(); });
  for (int i = 0; i < 20; ++i) PutMap(api, "m" + std::to_string(i));
  const auto all_copied = [&] {
    for (int i = 0; i < 20; ++i) {
      if (OutOf(api, "m" + std::to_string(i)).empty()) return false;
    }
    return true;
  };
  EXPECT_TRUE(test::WaitFor(all_copied));
  loops.Stop();
  runner.join();
  EXPECT_TRUE(ended.ok());
  EXPECT_EQ(api.open_watches(), 0U);
}

TEST(ControlLoopsTest, ALostLeaseEndsTheRun) {
  io::RealClock clock;
  io::RealRandom random;
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  LeaderElection::Options options;
  options.identity = "me";
  options.renew_deadline = std::chrono::milliseconds(300);
  options.retry = std::chrono::milliseconds(50);
  LeaderElection election(client, clock, random, options);
  ControlLoops loops(client, clock, random, metrics, &election, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  Status ended;
  std::thread runner([&] { ended = loops.Run(); });
  PutMap(api, "a");
  EXPECT_TRUE(test::WaitFor([&] { return OutOf(api, "a") == "a"; }));
  api.SetReachable(false);
  runner.join();
  ASSERT_FALSE(ended.ok());
  EXPECT_EQ(ended.error().code, Code::kFailedPrecondition);
}

// On a busy machine the lease ran out before the first controller had begun. The process used to
// keep running without ever acting again.
TEST(ControlLoopsTest, ALeaseLostBeforeAnythingBeganEndsTheRunToo) {
  io::RealClock clock;
  io::RealRandom random;
  sim::KubeApi api(clock, 1);
  kube::Client client(api, clock, {});
  Metrics metrics;
  LeaderElection::Options options;
  options.identity = "me";
  options.renew_deadline = std::chrono::milliseconds(20);
  options.retry = std::chrono::milliseconds(5);
  LeaderElection election(client, clock, random, options);
  ASSERT_EQ(election.Step(), LeaderElection::State::kLeading);
  ASSERT_TRUE(test::WaitFor([&] { return !election.leading(); }));
  ControlLoops loops(client, clock, random, metrics, &election, {});
  Copier copier(client);
  loops.Watch(resources::kConfigMaps, "", loops.AddController("copy", copier), Itself);
  const Status ended = loops.Run();
  ASSERT_FALSE(ended.ok());
  EXPECT_EQ(ended.error().code, Code::kFailedPrecondition);
  EXPECT_EQ(copier.calls, 0);
}

TEST(HealthTest, LivenessDoesNotDependOnExternalSystems) {
  Metrics metrics;
  Health health(metrics);
  health.AddReady({"informers", [] { return std::string("pods: not listed yet"); }});
  EXPECT_EQ(health.Get("/healthz").status, 200);
  EXPECT_EQ(health.Get("/healthz").body, "ok");
  EXPECT_EQ(health.Get("/livez?verbose").body, "[+]ping ok\nlivez check passed\n");
  EXPECT_EQ(health.Get("/readyz").status, 500);
  EXPECT_EQ(health.Get("/readyz").body,
            "[+]ping ok\n[-]informers failed: pods: not listed yet\nreadyz check failed\n");
  EXPECT_EQ(health.Get("/readyz/ping").status, 200);
  EXPECT_EQ(health.Get("/readyz/nothing").status, 404);
  EXPECT_EQ(health.Get("/").status, 404);
}

TEST(MetricsTest, NamesMatchThoseThatDashboardsUse) {
  Metrics metrics;
  metrics.ReconcileDone("cluster", "success", std::chrono::milliseconds(7));
  metrics.ReconcileDone("cluster", "error", std::chrono::milliseconds(7));
  metrics.QueueState("cluster", {5, 2, 3, 1, 1});
  metrics.QueueState("cluster", {6, 2, 0, 1, 1});
  metrics.QueueWait("cluster", std::chrono::milliseconds(2));
  metrics.RestRequest("GET", 200);
  metrics.Leading("quorate-operator", true);
  metrics.ClusterCondition("default", "a", "Available", 1);
  metrics.ClusterCondition("default", "b", "Available", 0);
  metrics.ForgetCluster("default", "b");
  const std::string text = metrics.Render();
  for (const char* line :
       {"controller_runtime_reconcile_total{controller=\"cluster\",result=\"success\"} 1",
        "controller_runtime_reconcile_errors_total{controller=\"cluster\"} 1",
        "controller_runtime_reconcile_time_seconds_count{controller=\"cluster\"} 2",
        "workqueue_depth{controller=\"cluster\",name=\"cluster\"} 0",
        "workqueue_adds_total{controller=\"cluster\",name=\"cluster\"} 6",
        "workqueue_retries_total{controller=\"cluster\",name=\"cluster\"} 2",
        "rest_client_requests_total{code=\"200\",method=\"GET\"} 1",
        "leader_election_master_status{name=\"quorate-operator\"} 1",
        "quorate_operator_cluster_condition{condition=\"Available\",name=\"a\","
        "namespace=\"default\"} 1"}) {
    EXPECT_NE(text.find(line), std::string::npos) << line << " not in\n" << text;
  }
  EXPECT_EQ(text.find("name=\"b\""), std::string::npos);
}

}  // namespace
}  // namespace quorate::op::runtime
