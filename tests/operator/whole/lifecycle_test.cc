// A deterministic simulation of everything from one seed: the operator, the API server, the
// kubelets, and real members on simulated disks, while clients write, read and watch.
//
// Each run starts with a serving cluster of three, in a fork of the process (tests/sim/copies.h).
// Then users change the cluster, pods are deleted, nodes become unreachable, a volume is lost, and
// the operator crashes after any write. At the end the faults stop: the cluster must reach the last
// requested state, all members must hold the same data, and every response that a client got must
// be correct. QUORATE_SEED=N runs one seed, QUORATE_SEEDS=N that many, and QUORATE_TRACE=1 prints
// what the members do.
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>
#include <iostream>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "foundation/base/log.h"
#include "tests/operator/app/object_events.h"
#include "tests/operator/app/scene.h"
#include "tests/sim/cluster/pod_servers.h"
#include "tests/sim/copies.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::op::app {
namespace {

using kube::Json;
using sim::cluster::PodServers;
namespace resources = kube::resources;

constexpr std::uint64_t kShards = 2;
constexpr std::uint64_t kDefaultSeeds = 30;  // in total, over all shards
constexpr int kMembers = 3;

const Failure kLostCall = {.name = "connection refused"};
const Failure kLostAnswer = {.name = "the answer was lost", .after = true};
const Failure kConflict = {.name = "conflict", .status = 409, .reason = "Conflict"};

class FullStack {
 public:
  explicit FullStack(std::uint64_t seed)
      : scene(seed, [this, seed](sim::Clock& clock) {
          auto made =
              std::make_unique<PodServers>(clock, seed, test::EnvNumber("QUORATE_TRACE", 0) != 0);
          servers = made.get();
          return made;
        }) {
    static const bool quiet = log::Configure(
        {.level = log::Level::kError, .format = log::Format::kConsole, .outputs = {"/dev/null"}});
    static_cast<void>(quiet);
  }

  bool Settles(int members, int seconds = 1800) {
    const auto wanted = static_cast<std::size_t>(members);
    return scene.Until([&] { return Failed() || scene.Settled(wanted); }, seconds) && !Failed();
  }
  bool Failed() const { return !servers->violations().empty(); }
  // Checks the final state. Returns a description of the failure, or "" on success.
  std::string End(int members) {
    const bool settled = Settles(members) || (DeleteDamagedVolume() && Settles(members)) ||
                         (RetryUpdateAfterDamage() && Settles(members));
    if (!settled) {
      return "the cluster does not reach " + std::to_string(members) + " members\n" + Diagnostics();
    }
    servers->EndWrites();
    const bool agree = scene.Until([&] { return Failed() || servers->Agree(); }, 300);
    if (!agree || Failed()) return "the members do not converge on the same data\n" + Diagnostics();
    servers->Judge();
    return scene.Violations();
  }
  // If data was damaged during a spec change, the operator cannot tell which of the two keeps a
  // member from starting. It asks the user, who deletes the PVC that the status names.
  bool DeleteDamagedVolume() {
    const std::string status = scene.Cluster().dump();
    const std::string_view before = "PVC ";
    const std::size_t end = status.find(" to be deleted if its data is damaged");
    const std::size_t begin = end == std::string::npos ? end : status.rfind(before, end);
    if (begin == std::string::npos) return false;
    const std::size_t name = begin + before.size();
    scene.api.Delete(resources::kPersistentVolumeClaims,
                     {"default", status.substr(name, end - name)});
    return true;
  }
  // If the damage showed when a member was updated, the new spec may have caused it. The operator
  // replaces the member, but updates no other one until the user retries the update.
  bool RetryUpdateAfterDamage() {
    const std::string reason = kube::Text(scene.Cluster(), "/status/update/reason");
    if (!reason.starts_with("its data is unusable")) return false;
    scene.ChangeSpec([](Json& spec) { spec["update"]["rollback"] = "Manual"; });
    return true;
  }
  std::string Diagnostics() const { return servers->Told() + scene.Diagnostics(); }

  PodServers* servers = nullptr;
  Scene scene;
};

class Lifecycle {
 public:
  Lifecycle(FullStack& stack, std::uint64_t seed)
      : stack_(stack), scene_(stack.scene), dice_(seed), objects_(scene_, dice_) {}

  // Returns a description of the failure, or "" on success.
  std::string Live() {
    for (int i = 0; i < 5 && !stack_.Failed(); ++i) {
      InjectOperatorFault();
      if (dice_.Below(2) == 0) Trace(stack_.servers->Disturb(dice_.Next()));
      if (dice_.Below(4) == 0 && silent_.empty()) {
        Trace(objects_.Happen());
      } else {
        Happen();
      }
      scene_.Pass(static_cast<int>(dice_.Below(std::array{5U, 40U, 40U, 300U}[dice_.Below(4)])));
    }
    Heal();
    std::string wrong = stack_.End(static_cast<int>(objects_.WantedMembers()));
    wrong += objects_.BrokenInvariants();
    return wrong.empty() ? "" : trace_ + wrong;
  }

 private:
  void Trace(const std::string& what) { trace_ += what + "\n"; }

  // The operator crashes after one of its next writes, or its calls fail for a while.
  void InjectOperatorFault() {
    FaultInjector& faults = scene_.faults();
    faults.ends = {};
    faults.fails = {};
    auto left = 1 + dice_.Below(6);
    const Failure* const failure = std::array{&kLostCall, &kLostAnswer, &kConflict}[dice_.Below(3)];
    switch (dice_.Below(4)) {
      case 0:
        Trace("the operator ends after " + std::to_string(left) + " changes");
        faults.ends = [left](const ExternalCall&) mutable { return --left == 0; };
        break;
      case 1:
        Trace("calls fail: " + failure->name);
        faults.fails = [this, left, failure](const ExternalCall& call) mutable -> const Failure* {
          const bool fails = left > 0 && call.changes && dice_.Below(3) == 0;
          if (fails) --left;
          return fails ? failure : nullptr;
        };
        break;
      default:
        break;
    }
  }

  void Happen() {
    const auto pods = scene_.Names(resources::kPods);
    const std::string pod = pods.empty() ? "" : pods[dice_.Below(pods.size())];
    const std::string node = kube::Text(scene_.Get(resources::kPods, pod), "/spec/nodeName");
    switch (dice_.Below(10)) {
      case 0: {
        const int members = 1 + static_cast<int>(dice_.Below(5));
        Trace("replicas " + std::to_string(members));
        scene_.Apply(members);
        break;
      }
      case 1:
      case 2:
        Trace("pod deleted: " + pod);
        scene_.api.Delete(resources::kPods, {"default", pod});
        break;
      case 3:
        Trace("new configuration");
        scene_.ChangeSpec([&](Json& spec) {
          spec["config"]["snapshotCount"] = 1000 + static_cast<int>(dice_.Below(3));
        });
        break;
      case 4:
        LoseVolume(pod);
        break;
      case 5:
        if (node.empty()) break;
        Trace("node silent: " + node);
        scene_.nodes.StopNode(node);
        silent_.push_back(node);
        break;
      case 6:
        BringNodesBack();
        break;
      case 7:
        if (twins_) break;
        twins_ = true;
        Trace("a second operator comes");
        scene_.StartSecondOperator();
        break;
      case 8:
        Trace("status wiped");
        scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                          [](Json& cluster) { cluster.erase("status"); });
        break;
      default:
        Trace("watches break");
        scene_.api.DropWatches();
        break;
    }
  }

  // Only while all others are healthy, because a cluster tolerates only the loss of a minority.
  // The status lags behind a fault, so the simulator is asked too.
  void LoseVolume(const std::string& pod) {
    const std::size_t members = stack_.servers->members().size();
    if (!silent_.empty() || members < 3 || !scene_.Settled(members)) return;
    if (stack_.servers->HasDamagedMember()) return;
    Trace("volume lost: " + pod);
    for (const auto& volume : scene_.Get(resources::kPods, pod)["spec"]["volumes"]) {
      const std::string claim = kube::Text(volume, "/persistentVolumeClaim/claimName");
      if (!claim.empty()) scene_.nodes.LoseVolume({"default", claim});
    }
  }

  void BringNodesBack() {
    for (const std::string& node : silent_) {
      Trace("node back: " + node);
      scene_.nodes.StartNode(node);
    }
    silent_.clear();
  }

  void Heal() {
    BringNodesBack();
    stack_.servers->EndFaults();
    scene_.faults().ends = {};
    scene_.faults().fails = {};
    scene_.Pass(1);
  }

  FullStack& stack_;
  Scene& scene_;
  sim::Prng dice_;
  ObjectEvents objects_;
  bool twins_ = false;
  std::vector<std::string> silent_;  // nodes
  std::string trace_;
};

TEST(FullStackTest, ADeletedPodComesBackAndNothingIsLost) {
  FullStack stack(1);
  stack.scene.Apply(kMembers);
  ASSERT_TRUE(stack.Settles(kMembers)) << stack.Diagnostics();
  const std::string pod = stack.scene.Names(resources::kPods).front();
  const std::string uid = kube::Uid(stack.scene.Get(resources::kPods, pod));
  stack.scene.Pass(10);
  const PodServers::Figures before = stack.servers->figures();
  stack.scene.api.Delete(resources::kPods, {"default", pod});
  ASSERT_TRUE(stack.scene.Until([&] {
    const Json now = stack.scene.Get(resources::kPods, pod);
    return !now.is_null() && kube::Uid(now) != uid;
  })) << stack.Diagnostics();
  EXPECT_EQ(stack.End(kMembers), "");
  const PodServers::Figures after = stack.servers->figures();
  EXPECT_EQ(after.starts, before.starts + 1);
  EXPECT_EQ(after.added, before.added);  // the member is the same one, with its data
  EXPECT_GT(after.answered, before.answered + 20);
}

// All data is gone. A new cluster would be empty, and its clients would take that for the real
// state.
TEST(FullStackTest, NoEmptyClusterReplacesOneThatLostAllVolumes) {
  FullStack stack(2);
  stack.scene.Apply(kMembers);
  ASSERT_TRUE(stack.Settles(kMembers)) << stack.Diagnostics();
  for (const std::string& claim : stack.scene.Names(resources::kPersistentVolumeClaims)) {
    stack.scene.nodes.LoseVolume({"default", claim});
  }
  stack.scene.Pass(1200);
  EXPECT_EQ(stack.scene.Violations(), "");
  EXPECT_EQ(stack.scene.Condition("Ready"), "False") << stack.Diagnostics();
}

// This seed flips a bit on one member, and chooses the loss of another's volume in the same
// instant.
TEST(FullStackTest, TheFaultsOfALifetimeLeaveAMajorityItsData) {
  constexpr std::uint64_t kSeed = 121482338;
  FullStack stack(2);
  stack.scene.Apply(kMembers);
  ASSERT_TRUE(stack.Settles(kMembers)) << stack.Diagnostics();
  EXPECT_EQ(Lifecycle(stack, kSeed).Live(), "");
}

class FullStackLifecycleTest : public testing::TestWithParam<std::uint64_t> {};

TEST_P(FullStackLifecycleTest, ConvergesAndLosesNoData) {
  const std::uint64_t only = test::EnvNumber("QUORATE_SEED", 0);
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t count = only != 0 ? 1 : test::EnvNumber("QUORATE_SEEDS", kDefaultSeeds);
  FullStack stack(GetParam() + 1);
  stack.scene.Apply(kMembers);
  ASSERT_TRUE(stack.Settles(kMembers)) << stack.Diagnostics();
  sim::Copies copies;
  for (std::uint64_t seed = first; seed < first + count; ++seed) {
    if ((seed - 1) % kShards != GetParam()) continue;
    if (copies.Fork("replay: QUORATE_SEED=" + std::to_string(seed) + " operator_whole_test"))
      copies.End(Lifecycle(stack, seed).Live());
  }
  std::cout << "lives: " << copies.count() << "\n";
  for (const std::string& trouble : copies.troubles()) ADD_FAILURE() << trouble;
}

INSTANTIATE_TEST_SUITE_P(Shard, FullStackLifecycleTest, testing::Range<std::uint64_t>(0, kShards));

}  // namespace
}  // namespace quorate::op::app
