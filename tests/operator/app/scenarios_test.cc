// Every scenario of a cluster's lifecycle, with every fault between the operator and the API server
// or etcd.
//
// The operator crashes after each write, before it gets the response, and another one continues.
// That covers every crash that matters: between two writes an operator only reads, so a crash
// before or after a read leaves the same state. At each write, a second operator may also start
// alongside the first. And each kind of call fails in each possible way.
//
// The fault points of one scenario are tried in forks of the process (tests/sim/copies.h), so the
// steps that lead to them run only once. QUORATE_SCENARIO=TEXT runs only the scenarios whose names
// contain this text. A run tries one in seven faults, chosen by the seed; QUORATE_ONE_IN=1 tries
// all.
#include "tests/operator/app/scenarios.h"

#include <gtest/gtest.h>
#include <sys/mman.h>

#include <array>
#include <atomic>
#include <cstdlib>
#include <iostream>
#include <string>
#include <vector>

#include "tests/sim/copies.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::op::app {
namespace {

const std::array<Failure, 8> kApiServerFailures = {{
    {.name = "connection refused"},
    {.name = "the answer was lost", .after = true},
    {.name = "timeout", .after = true, .code = Code::kDeadlineExceeded},
    {.name = "conflict", .status = 409, .reason = "Conflict"},
    {.name = "forbidden", .status = 403, .reason = "Forbidden"},
    {.name = "too many requests", .status = 429, .reason = "TooManyRequests"},
    {.name = "internal error", .status = 500, .reason = "InternalError"},
    {.name = "unavailable", .status = 503, .reason = "ServiceUnavailable"},
}};
const std::array<Failure, 4> kEtcdFailures = {{
    {.name = "connection refused"},
    {.name = "the answer was lost", .after = true},
    {.name = "timeout", .after = true, .code = Code::kDeadlineExceeded},
    {.name = "too many requests", .code = Code::kResourceExhausted},
}};

// Call sites that some fork has already seen. The forks share this set.
class KnownSites {
 public:
  KnownSites()
      : known_(static_cast<std::atomic<bool>*>(
            mmap(nullptr, kSize, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0))) {}
  ~KnownSites() { munmap(known_, kSize); }
  KnownSites(const KnownSites&) = delete;
  KnownSites& operator=(const KnownSites&) = delete;

  bool IsNew(const std::string& site) {
    return !known_[std::hash<std::string>()(site) % kSize].exchange(true);
  }

 private:
  static constexpr std::size_t kSize = 65536;
  std::atomic<bool>* const known_;
};

// One scenario in one process, from its initial state.
class ScenarioRun {
 public:
  ScenarioRun(Scene& scene, const Scenario& scenario, sim::Copies& copies, KnownSites& sites)
      : scene_(scene), scenario_(scenario), copies_(copies), sites_(sites) {}

  // Returns a description of the failure, or "" on success.
  std::string Run() {
    const Scenario::Ended ended = scenario_.begin(scene_);
    scene_.faults().ends = [this](const ExternalCall& call) { return CrashesAfter(call); };
    scene_.faults().fails = [this](const ExternalCall& call) { return FailureOf(call); };
    const bool converged = scene_.Until(ended, 3600);
    // In a fork the fault is over by now, and the parent process had none.
    scene_.faults().ends = {};
    scene_.faults().fails = {};
    const std::string violations = scene_.Violations();
    if (converged && violations.empty()) return "";
    return (converged ? "" : "the cluster does not converge; ") + violations + scene_.Diagnostics();
  }

 private:
  // Returns true in the fork. There is none if the fault is not in this run's sample.
  bool ForkWithFault(const std::string& fault) {
    return ++fault_number_ % one_in_ == 0 && copies_.Fork(fault);
  }

  // Events are only for users: no operator reads them.
  bool CrashesAfter(const ExternalCall& call) {
    if (has_fault_ || call.site.ends_with(" events")) return false;
    const std::string fault_point = "after change " + std::to_string(++changes_) + ", " + call.site;
    if (ForkWithFault("the operator crashed " + fault_point)) return has_fault_ = true;
    const bool every_eighth = changes_ % 8 == 0;
    if (every_eighth && ForkWithFault("a second operator started " + fault_point)) {
      has_fault_ = true;
      scene_.StartSecondOperator();
    }
    return false;
  }

  const Failure* FailureOf(const ExternalCall& call) {
    if (failure_ != nullptr && call.site == failing_ && left_ > 0) {
      --left_;
      return failure_;
    }
    if (has_fault_ || !sites_.IsNew(call.site)) return nullptr;
    const auto fail = [&](const Failure& failure) {
      if (!ForkWithFault(call.site + " fails: " + failure.name)) return false;
      has_fault_ = true;
      failing_ = call.site;
      failure_ = &failure;
      left_ = 1;
      return true;
    };
    if (call.to_etcd) {
      const auto failed = std::ranges::find_if(kEtcdFailures, fail);
      return failed == kEtcdFailures.end() ? nullptr : &*failed;
    }
    const auto failed = std::ranges::find_if(kApiServerFailures, fail);
    return failed == kApiServerFailures.end() ? nullptr : &*failed;
  }

  Scene& scene_;
  const Scenario& scenario_;
  sim::Copies& copies_;
  KnownSites& sites_;
  const std::uint64_t one_in_ = test::EnvNumber("QUORATE_ONE_IN", 7);
  std::uint64_t fault_number_ = test::SeedBase();
  std::size_t changes_ = 0;
  bool has_fault_ = false;  // this process is a fork with an injected fault
  std::string failing_;     // site
  const Failure* failure_ = nullptr;
  int left_ = 0;
};

void RunAll(const std::vector<Scenario>& scenarios) {
  const char* only = std::getenv("QUORATE_SCENARIO");
  KnownSites sites;
  sim::Copies copies;
  std::size_t scenario_count = 0;
  for (const int members : {0, 1, 3}) {
    Scene scene;
    if (members > 0) {
      scene.Apply(members);
      const auto count = static_cast<std::size_t>(members);
      ASSERT_TRUE(scene.Until([&] { return scene.Settled(count); })) << scene.Diagnostics();
    }
    for (const Scenario& scenario : scenarios) {
      if (scenario.members != members) continue;
      if (only != nullptr && scenario.name.find(only) == std::string::npos) continue;
      ++scenario_count;
      const std::size_t before = copies.count();
      if (copies.Fork(scenario.name)) copies.End(ScenarioRun(scene, scenario, copies, sites).Run());
      std::cout << "scenario: " << scenario.name << ", " << copies.count() - before << " runs\n"
                << std::flush;
    }
  }
  std::cout << scenario_count << " scenarios, " << copies.count() << " runs\n";
  for (const std::string& trouble : copies.troubles())
    ADD_FAILURE()
        << trouble
        << "\nreplay: QUORATE_ONE_IN=1 operator_scenarios_test --gtest_filter='ScenariosTest.*'";
}

TEST(ScenariosTest, ClusterScenariosConvergeAfterEveryFault) {
  RunAll(ClusterScenarios());
}

TEST(ScenariosTest, BackupAndTaskScenariosConvergeAfterEveryFault) {
  RunAll(BackupAndTaskScenarios());
}

}  // namespace
}  // namespace quorate::op::app
