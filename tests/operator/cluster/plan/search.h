// Search: a model checker that visits each reachable state of a cluster once, and runs the planner
// in it.
//
// From every state the search takes the operator's step, every transition that can happen by
// itself, and every failure (event). It first visits all states that are reached without an event,
// then those after one event, and so on. A failure may heal at any later time. If there are more
// states than the limit, the search follows events from all parts of the run so far, in a fixed
// random order; each state that it has reached is always followed to the end.
//
// It checks the invariants on every transition (Model). Afterwards it checks that the cluster
// converges from every state: some path without further events leads to a state in which nothing is
// left to do. Since this also holds for each state on that path, the cluster converges eventually,
// in whatever order things happen.
//
// A state is identified by a 64-bit hash. The chance of a collision among 20 million states is 1 in
// 100,000.
//
// Ownership: borrows the SymbolTable.
// Thread: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "operator/cluster/plan/view.h"
#include "tests/operator/cluster/plan/model.h"

namespace quorate::op::plan {

struct Event {
  std::string name;
  // Makes it happen; false if it cannot. For an event of `each` name, once for every name.
  std::function<bool(Model& model, Name name)> happen;
  bool each = false;
};

struct SearchOptions {
  std::size_t states_max = 200'000;  // then no more events happen
  int events_max = 2;                // on one path
  bool late_steps = true;            // a second operator may take any step later
  // Whether a promoted member still shows its failed joins, which triples the states per member.
  bool keeps_failed_joins = false;
};

struct SearchResult {
  std::size_t states = 0;
  std::size_t transitions = 0;  // transitions between states
  std::size_t converged = 0;
  bool complete = false;       // all events were followed from all states
  std::string counterexample;  // the path to a violation, or to a state that does not converge
  std::set<api::ChoiceAction> offered;  // to the user of a new EtcdCluster over earlier PVCs
};

class Search {
 public:
  Search(SymbolTable& symbols, std::vector<Event> events, SearchOptions options);

  SearchResult Run(const ModelState& start);
  // Follows one path, on which the cluster converges before each event. Returns its last state.
  ModelState Play(const ModelState& start, const std::vector<Event>& events);

 private:
  using Transition = std::uint16_t;  // a transition
  using StateId = std::uint32_t;
  static constexpr StateId kNoState = 0xffffffff;

  // The states that have not been visited yet.
  class Stack {
   public:
    bool empty() const { return bytes_.empty(); }
    void Push(const ModelState& state, StateId id);
    StateId Pop(ModelState& state);

   private:
    std::vector<char> bytes_;
  };
  // The states that events led to: a sample of at most kOutcomesMax, in random order.
  class Outcomes {
   public:
    static constexpr std::size_t kOutcomesMax = 200'000;

    void Add(const ModelState& state, StateId from, Transition by);
    bool Take(ModelState& state, StateId& from, Transition& by);
    bool complete() const { return seen_ <= kOutcomesMax; }

   private:
    struct Outcome {
      std::string bytes;
      StateId from = 0;
      Transition by = 0;
    };
    std::vector<Outcome> outcomes_;
    std::size_t seen_ = 0;
    std::uint64_t random_ = 1;
  };
  struct Known {
    StateId from = kNoState;
    Transition by = 0;
    std::uint8_t events = 0;  // on the path to this state
    bool visited = false;
    bool converges = false;
  };

  // One operator pass over the current state: the plan, and the status that it writes.
  void MakePass();
  void SupplyMemory();
  void RememberPass();
  void RememberQuorum(const View& view);
  void RememberFullStore(const View& view);
  bool IsConverged() const;
  // Takes a transition from the current state, after MakePass(); false if it is not enabled.
  bool Take(Transition transition);
  bool Heal();
  bool IsOutOfDate(const LateStep& late) const;
  std::string DescribeTransition(Transition transition) const;

  void VisitAll();  // visits all waiting states
  void Visit(StateId id);
  void Follow(StateId from, Transition transition, bool is_event);
  StateId Find(const ModelState& state, StateId from, Transition transition, std::uint8_t events);
  StateId& EntryOf(std::uint64_t hash);
  void Grow();
  void CheckConvergence();
  std::string DescribePath(StateId id, Transition last, const std::string& end);

  SymbolTable& symbols_;
  const std::vector<Event> events_;
  const SearchOptions options_;
  Model model_;
  Plan plan_;
  std::vector<api::Choice> choices_;
  ModelState base_;  // the visited state, after the pass
  std::vector<std::uint64_t> hashes_;
  std::vector<StateId> ids_;
  std::vector<Known> known_;
  std::vector<StateId> edges_;  // without events: from, to, from, to, ...
  Stack waiting_;
  Outcomes outcomes_;  // of events in the states that are visited now
  ModelState start_;
  SearchResult result_;
};

}  // namespace quorate::op::plan
