// Simulates the whole lifecycle of a cluster from a seed: user actions and failures in any order,
// while operators crash after any write, run in pairs, and lose requests and responses.
//
// Each run starts with a serving cluster, in a fork of the process (tests/sim/copies.h). At the end
// the faults stop, and the cluster must reach the last requested state. QUORATE_SEED=N runs one
// seed, and QUORATE_SEEDS=N that many.
#include <gtest/gtest.h>

#include <iostream>
#include <string>

#include "tests/operator/app/object_events.h"
#include "tests/operator/app/scene.h"
#include "tests/sim/copies.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::op::app {
namespace {

using kube::Json;
namespace resources = kube::resources;

constexpr std::uint64_t kShards = 4;
const Failure kLostCall = {.name = "connection refused"};
const Failure kLostAnswer = {.name = "the answer was lost", .after = true};
const Failure kConflict = {.name = "conflict", .status = 409, .reason = "Conflict"};

class Lifecycle {
 public:
  Lifecycle(Scene& scene, std::uint64_t seed)
      : scene_(scene), dice_(seed), objects_(scene, dice_) {}

  // Returns a description of the failure, or "" on success.
  std::string Live() {
    for (int i = 0; i < 4; ++i) {
      InjectOperatorFault();
      if (dice_.Below(3) == 0) {
        Trace(objects_.Happen());
      } else {
        Happen();
      }
      scene_.Pass(static_cast<int>(dice_.Below(6)));
    }
    Heal();
    objects_.RetryUpdateAfterTimeJump();
    const std::size_t wanted = objects_.WantedMembers();
    const bool converged =
        scene_.Until([&] { return scene_.Settled(wanted) && objects_.AreTasksFinished(); }, 3600);
    const std::string broken = objects_.BrokenInvariants();
    if (converged && broken.empty() && scene_.Violations().empty() &&
        scene_.etcd.clusters_formed() == 1) {
      return "";
    }
    return trace_ +
           (converged ? ""
                      : "the cluster does not reach " + std::to_string(wanted) + " members\n") +
           broken + scene_.Diagnostics();
  }

 private:
  void Trace(const std::string& what) { trace_ += what + "\n"; }

  // The operator crashes after one of its next writes, or some of its calls fail.
  void InjectOperatorFault() {
    auto left = 1 + dice_.Below(6);
    const Failure* const failure = std::array{&kLostCall, &kLostAnswer, &kConflict}[dice_.Below(3)];
    FaultInjector& faults = scene_.faults();
    faults.fails = {};
    faults.ends = {};
    if (dice_.Below(2) == 0) {
      Trace("the operator ends after " + std::to_string(left) + " changes");
      faults.ends = [left](const ExternalCall&) mutable { return --left == 0; };
    } else {
      Trace("calls fail: " + failure->name);
      faults.fails = [this, left, failure](const ExternalCall& call) mutable -> const Failure* {
        const bool fails = left > 0 && call.changes && dice_.Below(3) == 0;
        if (fails) --left;
        return fails ? failure : nullptr;
      };
    }
  }

  void Happen() {
    const auto pods = scene_.Names(resources::kPods);
    const std::string pod = pods.empty() ? "" : pods[dice_.Below(pods.size())];
    switch (dice_.Below(10)) {
      case 0:
      case 1: {
        const int members = dice_.Below(8) == 0 ? 3 : static_cast<int>(1 + dice_.Below(2));
        Trace("replicas " + std::to_string(members));
        scene_.Apply(members);
        break;
      }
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
        Trace("watches break");
        scene_.api.DropWatches();
        break;
      case 5:
        Trace("the history is compacted");
        scene_.api.Compact();
        break;
      case 6:
        Trace("status wiped");
        scene_.api.Mutate(resources::kEtcdClusters, Scene::kRef,
                          [](Json& cluster) { cluster.erase("status"); });
        break;
      case 7:
        if (twins_) break;
        twins_ = true;
        Trace("a second operator comes");
        scene_.StartSecondOperator();
        break;
      case 8:
        cordoned_ = kube::Text(scene_.Get(resources::kPods, pod), "/spec/nodeName");
        Trace("node cordoned: " + cordoned_);
        if (!cordoned_.empty()) scene_.nodes.Cordon(cordoned_, true);
        break;
      default:
        break;
    }
  }

  void Heal() {
    scene_.faults().fails = {};
    scene_.faults().ends = {};
    for (const auto& node : scene_.api.List(resources::kNodes, "")) {
      scene_.nodes.Cordon(kube::Name(node->json()), false);
    }
    scene_.Pass(1);
  }

  Scene& scene_;
  sim::Prng dice_;
  ObjectEvents objects_;
  bool twins_ = false;
  std::string cordoned_;
  std::string trace_;
};

// The cluster that a share of the runs starts with.
struct Start {
  int members = 1;
  bool secured = false;
  std::uint64_t begin_tenths = 0;
  std::uint64_t end_tenths = 0;
};

class SeedsTest : public testing::TestWithParam<std::uint64_t> {};

TEST_P(SeedsTest, EveryRunConverges) {
  const std::uint64_t only = test::EnvNumber("QUORATE_SEED", 0);
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t count = only != 0 ? 1 : test::EnvNumber("QUORATE_SEEDS", 240);
  sim::Copies copies;
  // Most runs start small and without TLS, because that is faster.
  for (const Start& start : {Start{1, false, 0, 7}, Start{1, true, 7, 9}, Start{3, false, 9, 10}}) {
    Scene scene(GetParam() + 1);
    ASSERT_TRUE(CreateClusterWithHistory(scene, start.members, start.secured))
        << scene.Diagnostics();
    for (std::uint64_t seed = first; seed < first + count; ++seed) {
      const std::uint64_t tenth = seed / kShards % 10;
      if (seed % kShards != GetParam() || tenth < start.begin_tenths || tenth >= start.end_tenths)
        continue;
      if (copies.Fork("replay: QUORATE_SEED=" + std::to_string(seed) +
                      " operator_scenarios_test --gtest_filter='*Seeds*'")) {
        copies.End(Lifecycle(scene, seed).Live());
      }
    }
  }
  std::cout << "lives: " << copies.count() << "\n";
  for (const std::string& trouble : copies.troubles()) ADD_FAILURE() << trouble;
}

INSTANTIATE_TEST_SUITE_P(Shard, SeedsTest, testing::Range<std::uint64_t>(0, kShards));

}  // namespace
}  // namespace quorate::op::app
