// Model-checks the production planner in every state that clusters reach while pods, PVCs, nodes
// and specs change at any time (search.h).
//
// QUORATE_STATES, by default 600000, scales the number of states after which no event is added.
// QUORATE_EVENTS=N allows N events on one path. A failure prints the whole path from a new cluster.
#include <gtest/gtest.h>

#include <chrono>
#include <iostream>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "tests/operator/cluster/plan/events.h"
#include "tests/operator/cluster/plan/search.h"
#include "tests/support/env_number.h"

namespace quorate::op::plan {
namespace {

struct Task {
  std::string name;
  std::int32_t replicas = 3;
  std::vector<Event> events;
  int events_max = 2;
  api::TlsMode tls = api::TlsMode::kSelfSigned;  // at first
  std::optional<api::UpdateSpec> update{};       // set: the invariants of the gate are checked
};

// The first tasks are about failing members, whose restarts count as evidence.
constexpr std::size_t kRepairTasks = 4;

const std::vector<Task>& Tasks() {
  static const std::vector<Task> tasks = {
      {"pods and data", 3, PodEvents() + DataEvents()},
      {"records", 3, RecordEvents() + PodEvents()},
      {"nodes", 3, NodeEvents()},
      {"one member and nodes", 1, NodeEvents() + PodEvents()},
      {"size", 1, SizeEvents() + PodEvents()},
      {"spec", 3, SpecEvents() + DataEvents()},
      {"full store", 3, StoreEvents() + PodEvents() + SizeEvents()},
      {"lost quorum", 3, QuorumLoss() + PodEvents()},
      {"undone recovery", 3, UndoEvents() + PodEvents(), 3},
      {"return", 1, RestoreEvents() + PodEvents()},
      {"deletion", 3, DeletionEvents() + SizeEvents()},
      {"care", 3, SelfHealingEvents() + PodEvents()},
      {"TLS", 3, EncryptionEvents() + PodEvents() + SizeEvents(), 3, api::TlsMode::kNone},
      {"TLS of one member", 1, EncryptionEvents() + PodEvents(), 2, api::TlsMode::kNone},
      {"windows and fleets", 3, GateEvents() + PodEvents(), 3, api::TlsMode::kSelfSigned,
       api::UpdateSpec()},
      {"approvals", 3, GateEvents() + PodEvents() + DataEvents(), 4, api::TlsMode::kSelfSigned,
       api::UpdateSpec{.policy = api::Automation::kManual, .canary = std::chrono::hours(1)}},
      {"re-created objects", 3, RecreationEvents() + PodEvents() + SizeEvents()},
  };
  return tasks;
}

ModelState NewCluster(SymbolTable& symbols, std::int32_t replicas,
                      api::TlsMode tls = api::TlsMode::kSelfSigned,
                      const std::optional<api::UpdateSpec>& update = {}) {
  api::EtcdCluster cluster;
  cluster.meta.name = "a";
  cluster.meta.namespace_name = "db";
  cluster.meta.uid = "uid-of-a";
  cluster.spec.version = "0.6.0";
  cluster.spec.replicas = replicas;
  cluster.spec.repair.max_replacements_per_hour = 20;
  cluster.spec.tls.mode = tls;
  cluster.spec.tls.ca_overlap = std::chrono::minutes(5);  // for clients to change over
  cluster.spec.update = update.value_or(api::UpdateSpec());
  ModelState state;
  state.gate.checked = update.has_value();
  state.variant = symbols.Put(cluster);
  state.now = kModelNow;
  return state;
}

class StatesTest : public testing::TestWithParam<std::size_t> {};

TEST_P(StatesTest, KeepTheInvariantsAndConverge) {
  const Task& task = Tasks()[GetParam()];
  SymbolTable symbols;
  SearchOptions options;
  options.keeps_failed_joins = GetParam() < kRepairTasks;
  options.states_max = test::EnvNumber("QUORATE_STATES", 600'000) / Tasks().size();
  options.events_max = static_cast<int>(
      test::EnvNumber("QUORATE_EVENTS", static_cast<std::uint64_t>(task.events_max)));
  const auto begin = std::chrono::steady_clock::now();
  const SearchResult result = Search(symbols, task.events, options)
                                  .Run(NewCluster(symbols, task.replicas, task.tls, task.update));
  const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
  std::cout << "states: " << task.name << ": " << result.states << " states, " << result.converged
            << " with nothing left to do, " << result.transitions << " transitions"
            << (result.complete ? ", all there are, " : ", ")
            << static_cast<std::uint64_t>(static_cast<double>(result.states) / took.count())
            << " states/s\n";
  EXPECT_EQ(result.counterexample, "") << task.name;
}

// Searches from the last event of `past`, which happens to a converged cluster of three.
SearchResult SearchAfter(const std::vector<Event>& past, std::vector<Event> events, int events_max,
                         std::size_t share) {
  SymbolTable symbols;
  symbols.has_positions = true;
  ModelState start = NewCluster(symbols, 3);
  api::EtcdCluster cluster = symbols.VariantOf(start.variant).cluster;
  cluster.spec.storage.reclaim.on_scale_down = api::Reclaim::kRetain;
  start.variant = symbols.Put(cluster);
  Search search(
      symbols, std::move(events),
      {.states_max = test::EnvNumber("QUORATE_STATES", 600'000) / share, .events_max = events_max});
  SearchResult result = search.Run(search.Play(start, past));
  std::cout << "states: " << result.states << "\n";
  return result;
}

TEST(ClosingStatesTest, AClosingIsTrueAndAClusterThatWakesEndsOpen) {
  const auto events = ClosingEvents() + PodEvents() + DeletionEvents();
  EXPECT_EQ(SearchAfter({ScaleTo(0)}, events, 3, 20).counterexample, "");
}

TEST(SearchTest, FindsAClosingOfAClusterThatAcceptsWrites) {
  const Event disarm{"alarm disarmed",
                     [](Model& model, Name) { return model.SetClosedAlarm(false); }};
  const std::string path = SearchAfter({ScaleTo(0)}, {disarm}, 1, 1).counterexample;
  EXPECT_NE(path.find("records a closing"), std::string::npos) << path;
}

// What has happened to a cluster before it is deleted.
struct Past {
  std::string name;
  std::vector<Event> events;
  std::set<api::ChoiceAction> offered{};  // if only outdated PVCs are left
};

const std::vector<Past>& Pasts() {
  using enum api::ChoiceAction;
  const Event back{"machines back", [](Model& model, Name) { return model.BringMachinesBack(); }};
  static const std::vector<Past> pasts = {
      {"nothing", {}},
      {"hibernation", {ScaleTo(0)}},
      {"scale-down", {ScaleTo(1)}, {kRestore}},
      {"restore", {RestoreEvents().front()}, {kRestore, kAdopt}},
      {"recovery", {UndoEvents().front(), back}, {kRestore, kAdopt}},
      {"an earlier cluster", {DeleteAndApply(Reapplied::kEmpty)}, {kRestore, kAdopt}},
  };
  return pasts;
}

class RecreationStatesTest : public testing::TestWithParam<std::tuple<std::size_t, Reapplied>> {};

TEST_P(RecreationStatesTest, EveryOfferedChoiceFinishes) {
  const Past& past = Pasts()[std::get<0>(GetParam())];
  const Reapplied how = std::get<1>(GetParam());
  const SearchResult result =
      SearchAfter(past.events + std::vector{DeleteAndApply(how)},
                  PodEvents() + std::vector{DeleteAndApply(Reapplied::kOverAll)}, 1, 100);
  ASSERT_EQ(result.counterexample, "") << past.name;
  std::set<api::ChoiceAction> expected;
  if (how == Reapplied::kOverOutdated) expected = past.offered;
  if (how == Reapplied::kOverOne && past.name != "scale-down")
    expected = {api::ChoiceAction::kRecover, api::ChoiceAction::kRestore};
  EXPECT_EQ(result.offered, expected) << past.name;
}

auto RemainingVolumes() {
  return testing::Values(Reapplied::kOverAll, Reapplied::kOverTwo, Reapplied::kOverOne,
                         Reapplied::kOverOutdated);
}

INSTANTIATE_TEST_SUITE_P(Search, RecreationStatesTest,
                         testing::Combine(testing::Range<std::size_t>(0, Pasts().size()),
                                          RemainingVolumes()));

class MidwayStatesTest : public testing::TestWithParam<Reapplied> {};

TEST_P(MidwayStatesTest, AClusterThatIsDeletedDuringAnOperationComesBack) {
  for (const Event& operation : {ScaleTo(0), ScaleTo(1), RestoreEvents().front()}) {
    EXPECT_EQ(SearchAfter({operation}, {DeleteAndApply(GetParam())}, 1, 100).counterexample, "")
        << operation.name;
  }
}

INSTANTIATE_TEST_SUITE_P(Search, MidwayStatesTest, RemainingVolumes());

SearchResult SearchWith(Event event) {
  SymbolTable symbols;
  return Search(symbols, {std::move(event)}, {.states_max = 30'000, .events_max = 1})
      .Run(NewCluster(symbols, 3));
}

// The recovery from the surviving member is never approved.
TEST(SearchTest, PrintsThePathToAStateThatNeverConverges) {
  const SearchResult result =
      SearchWith({"two volumes lost", [](Model& model, Name) {
                    if (!model.HasDesiredSize()) return false;
                    const Name first = model.state.members[0].name;
                    const Name second = model.state.members[1].name;
                    return model.LoseVolume(first) && model.LoseVolume(second);
                  }});
  EXPECT_NE(result.counterexample.find("EVENT: two volumes lost"), std::string::npos)
      << result.counterexample;
  EXPECT_NE(result.counterexample.find("never converges"), std::string::npos)
      << result.counterexample;
}

// As if the planner had restarted two members at once.
TEST(SearchTest, PrintsThePathToABrokenInvariant) {
  const SearchResult result =
      SearchWith({"two restarts at once", [](Model& model, Name) {
                    if (!model.HasDesiredSize() || model.spec().replicas != 3) return false;
                    for (const std::size_t index : {0U, 1U}) {
                      const MemberState& one = model.state.members[index];
                      const std::string uid = UidText('p', one.name, one.pod.uid);
                      model.Do(DeletePod{model.TextOf(one.name), uid}, /*fresh=*/true);
                    }
                    return true;
                  }});
  EXPECT_NE(result.counterexample.find("restarted while another one was missing"),
            std::string::npos)
      << result.counterexample;
}

// As if a rule had not asked the gate.
TEST(SearchTest, PrintsThePathPastAClosedGate) {
  const auto restart = [](Model& model, Name) {
    if (!model.HasDesiredSize()) return false;
    model.state.gate.window_closed = true;
    const MemberState& one = model.state.members[0];
    return model.Do(DeletePod{model.TextOf(one.name), UidText('p', one.name, one.pod.uid)},
                    /*fresh=*/true);
  };
  SymbolTable symbols;
  const SearchResult result =
      Search(symbols, {{"a restart outside the windows", restart}},
             {.states_max = 30'000, .events_max = 1})
          .Run(NewCluster(symbols, 1, api::TlsMode::kSelfSigned, api::UpdateSpec()));
  EXPECT_NE(result.counterexample.find("disrupted outside the windows"), std::string::npos)
      << result.counterexample;
}

INSTANTIATE_TEST_SUITE_P(Search, StatesTest, testing::Range<std::size_t>(0, Tasks().size()));

}  // namespace
}  // namespace quorate::op::plan
