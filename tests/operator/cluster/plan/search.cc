#include "tests/operator/cluster/plan/search.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "foundation/base/check.h"
#include "operator/api/names.h"
#include "operator/cluster/plan/choices.h"
#include "operator/model/urls.h"

namespace quorate::op::plan {
namespace {

// Transitions. Those from kFirstEvent on are events, with kNamesEach for each of them.
constexpr std::uint16_t kOperatorStep = 0;
constexpr std::uint16_t kMinutesPass = 1;
constexpr std::uint16_t kHoursPass = 2;
constexpr std::uint16_t kFaultsHeal = 3;
constexpr std::uint16_t kTakeLateStep = 4;  // the late step is taken
constexpr std::uint16_t kDropLateStep = 5;  // the late step is dropped
constexpr std::uint16_t kPlanLateStep = 6;  // an event: another operator has planned this step
constexpr std::uint16_t kReapply = 7;
constexpr std::uint16_t kFirstChoice = 8;
constexpr std::uint16_t kFirstMove = 16;
constexpr std::uint16_t kFirstEvent = 64;
constexpr std::uint16_t kNamesEach = 16;

// Keys of changes (SymbolTable::Edited).
constexpr std::uint32_t kResumeEdit = 0x5000;
constexpr std::uint32_t kCorrectEdit = 0x5001;
constexpr std::uint32_t kEndpointEdit = 0x5002;
constexpr std::uint32_t kForgetUndoEdit = 0x5003;

std::size_t EventOf(std::uint16_t transition) {
  return static_cast<std::size_t>(transition - kFirstEvent) / kNamesEach;
}
std::size_t MemberIndexOf(std::uint16_t transition) {
  return static_cast<std::size_t>(transition - kFirstEvent) % kNamesEach;
}

// Every byte counts, whatever the size: two states that differ only in the last member's address
// must not be taken for the same.
std::uint64_t HashOf(const ModelState& state) {
  constexpr std::uint64_t kPrime = 0x9E3779B97F4A7C15ULL;
  std::uint64_t a = 1;
  std::uint64_t b = 2;
  const auto mix = [&](const char* bytes, std::size_t size) {
    std::uint64_t pair[2] = {0, 0};
    std::memcpy(pair, bytes, size);
    a = (a ^ pair[0]) * kPrime;
    b = (b ^ pair[1]) * 0xC2B2AE3D27D4EB4FULL;
    a ^= a >> 32U;
    b ^= b >> 29U;
  };
  const char* at = reinterpret_cast<const char*>(&state);
  const std::size_t size = state.bytes();
  const std::size_t rest = size % 16;
  for (const char* end = at + size - rest; at != end; at += 16) mix(at, 16);
  mix(at, rest);
  std::uint64_t hash = (a ^ (b + size)) * kPrime;
  hash ^= hash >> 31U;
  return hash == 0 ? 1 : hash;
}

void ForgetFailedJoins(Model& model) {
  for (MemberState& member : model.state) {
    if (member.pod.exit == 1 && model.IsUp(member) && !member.learner)
      member.pod.exit = member.pod.restarts = 0;
  }
}

}  // namespace

void Search::Stack::Push(const ModelState& state, StateId id) {
  const auto size = static_cast<std::uint32_t>(state.bytes());
  const std::size_t at = bytes_.size();
  bytes_.resize(at + size + 8);
  std::memcpy(bytes_.data() + at, &state, size);
  std::memcpy(bytes_.data() + at + size, &id, 4);
  std::memcpy(bytes_.data() + at + size + 4, &size, 4);
}

Search::StateId Search::Stack::Pop(ModelState& state) {
  std::uint32_t size = 0;
  StateId id = 0;
  std::memcpy(&size, bytes_.data() + bytes_.size() - 4, 4);
  std::memcpy(&id, bytes_.data() + bytes_.size() - 8, 4);
  std::memcpy(static_cast<void*>(&state), bytes_.data() + bytes_.size() - 8 - size, size);
  bytes_.resize(bytes_.size() - 8 - size);
  return id;
}

// Reservoir sampling: keeps each outcome with the same probability.
void Search::Outcomes::Add(const ModelState& state, StateId from, Transition by) {
  random_ = random_ * 6364136223846793005ULL + 1442695040888963407ULL;
  const std::size_t place = (random_ >> 20U) % ++seen_;
  if (place >= kOutcomesMax) return;
  Outcome outcome{{reinterpret_cast<const char*>(&state), state.bytes()}, from, by};
  if (outcomes_.size() < kOutcomesMax) {
    outcomes_.push_back(std::move(outcome));
    std::swap(outcomes_.back(), outcomes_[place]);
  } else {
    outcomes_[place] = std::move(outcome);
  }
}

bool Search::Outcomes::Take(ModelState& state, StateId& from, Transition& by) {
  if (outcomes_.empty()) return false;
  const Outcome& outcome = outcomes_.back();
  std::memcpy(static_cast<void*>(&state), outcome.bytes.data(), outcome.bytes.size());
  from = outcome.from;
  by = outcome.by;
  outcomes_.pop_back();
  return true;
}

Search::Search(SymbolTable& symbols, std::vector<Event> events, SearchOptions options)
    : symbols_(symbols), events_(std::move(events)), options_(options), model_(symbols) {
  model_.canonical = true;
}

SearchResult Search::Run(const ModelState& start) {
  start_ = start;
  hashes_.assign(1 << 16, 0);
  ids_.assign(1 << 16, 0);
  Find(start, kNoState, 0, 0);
  VisitAll();
  result_.complete = true;
  for (int events = 1; events <= options_.events_max; ++events) {
    Outcomes outcomes = std::exchange(outcomes_, {});
    result_.complete = result_.complete && outcomes.complete();
    // Each number of events gets its share of what is left.
    const std::size_t left = options_.states_max - std::min(options_.states_max, known_.size());
    const int rounds = options_.events_max - events + 1;
    const std::size_t enough = known_.size() + left / static_cast<std::size_t>(rounds);
    StateId from = 0;
    Transition by = 0;
    while (result_.counterexample.empty() && outcomes.Take(model_.state, from, by)) {
      if (known_.size() >= enough) {
        result_.complete = false;
        break;
      }
      Find(model_.state, from, by, static_cast<std::uint8_t>(events));
      VisitAll();
    }
  }
  result_.states = known_.size();
  result_.transitions = edges_.size() / 2;
  if (result_.counterexample.empty()) CheckConvergence();
  return result_;
}

ModelState Search::Play(const ModelState& start, const std::vector<Event>& events) {
  const auto converge = [&] {
    MakePass();
    for (int round = 0; !IsConverged(); ++round) {
      CHECK(round < 1000);
      if (!Take(kOperatorStep) && !Take(kReapply)) Take(kMinutesPass);
      model_.Settle();
      MakePass();
    }
    Take(kHoursPass);
  };
  model_.state = start;
  for (const Event& event : events) {
    converge();
    CHECK(event.happen(model_, 0));
  }
  CHECK(model_.violations.empty());
  return model_.state;
}

void Search::VisitAll() {
  while (!waiting_.empty() && result_.counterexample.empty()) {
    const StateId id = waiting_.Pop(model_.state);
    if (std::exchange(known_[id].visited, true)) continue;
    Visit(id);
  }
}

// ---- the operator

void Search::MakePass() {
  ModelState& state = model_.state;
  SupplyMemory();
  Observed& seen = model_.Observe();
  const Desired& desired = model_.variant().desired;
  plan_ = MakePlan(desired, seen, Model::TimeOf(state.now));
  while (plan_.step() && model_.Refuses(*plan_.step())) {
    const std::string refused = plan::Describe(*plan_.step());
    seen.refusals.push_back({NameOf(*plan_.step()), SubjectOf(*plan_.step()), "it is forbidden"});
    plan_ = MakePlan(desired, seen, Model::TimeOf(state.now));
    if (plan_.step() && plan::Describe(*plan_.step()) == refused) break;
  }
  choices_.clear();
  if (state.reapplied && plan_.NeedsUser())
    choices_ = ListChoices(View(desired, seen, Model::TimeOf(state.now)), plan_);
  CHECK(choices_.size() <= std::size_t{kFirstMove - kFirstChoice});
  RememberPass();
  if (model_.variant().has_endpoint) return;
  model_.Edit(kEndpointEdit, [](api::EtcdCluster& cluster) {
    cluster.status.endpoints.client = model::ServiceUrl(cluster);
  });
}

bool Search::IsConverged() const {
  const ModelState& state = model_.state;
  if (plan_.step() || state.reapply != Reapplied::kNever) return false;
  const bool runs =
      std::ranges::any_of(state, [](const MemberState& member) { return member.pod.created; });
  if (model_.variant().cluster.meta.deleted) return !state.finalizer && !runs;
  if (model_.spec().replicas == 0) return plan_.operation == api::Operation::kHibernate && !runs;
  return plan_.waiting_for.empty() && model_.HasDesiredSize() && model_.IsSwitched() &&
         !model_.HasTask() && !model_.IsClosed();
}

// ---- transitions

bool Search::Heal() {
  ModelState& state = model_.state;
  bool ill = state.refuses || state.backup_damaged || state.backup_missing || state.broken != 0;
  state.refuses = state.backup_damaged = state.backup_missing = false;
  state.broken = 0;
  if (!model_.variant().desired.given_up.empty()) {
    ill = true;
    // To a spec that was not rolled back, because the corrected one may have failed too.
    model_.Edit(kCorrectEdit, [](api::EtcdCluster& one) {
      std::int64_t& count = one.spec.config.snapshot_count;
      count = count == 800 ? 900 : 800;
    });
  }
  for (NodeState& node : state.nodes) {
    ill = ill || node.silent_since != 0 || node.cordoned || node.drained;
    node = {};
  }
  for (MemberState& member : state) {
    ill = ill || member.pod.silent;
    member.pod.silent = false;
  }
  ill |= model_.BringMachinesBack();
  ill |= model_.OpenGate();
  if (!ill && plan_.NeedsUser()) ill = model_.ApproveFirstChoice();
  const std::string undo(api::kAnnotationUndoRecovery);
  if (model_.variant().cluster.meta.annotations.contains(undo)) {
    ill = true;
    model_.Edit(kForgetUndoEdit, [&](api::EtcdCluster& one) { one.meta.annotations.erase(undo); });
  }
  if (model_.spec().paused) {
    ill = true;
    model_.Edit(kResumeEdit, [](api::EtcdCluster& cluster) { cluster.spec.paused = false; });
  }
  return ill;
}

// act/ compares what the cluster is with what the step was planned for.
bool Search::IsOutOfDate(const LateStep& late) const {
  if (std::holds_alternative<SetEncryption>(late.step)) return late.variant != model_.state.variant;
  return std::holds_alternative<LatchClusterId>(late.step) &&
         symbols_.VariantOf(late.variant).last_restore != model_.variant().last_restore;
}

bool Search::Take(Transition transition) {
  ModelState& state = model_.state;
  switch (transition) {
    case kOperatorStep:
      if (!plan_.step() || !model_.Do(*plan_.step(), /*fresh=*/true)) return false;
      if (!options_.keeps_failed_joins) ForgetFailedJoins(model_);
      return true;
    case kMinutesPass:
      model_.PassTime(std::chrono::minutes(7));
      return true;
    case kHoursPass:
      model_.PassTime(std::chrono::hours(3));
      return true;
    case kFaultsHeal:
      return Heal();
    case kTakeLateStep: {
      const LateStep late = symbols_.StepOf(state.late);
      const bool done = !IsOutOfDate(late) && model_.Do(late.step, /*fresh=*/false);
      state.late = 0;
      return done;
    }
    case kDropLateStep:
      state.late = 0;
      return true;
    case kPlanLateStep:
      if (!plan_.step() || state.late != 0) return false;
      state.late = symbols_.Put(*plan_.step(), state.variant);
      return true;
    case kReapply:
      return model_.Reapply();
    default:
      break;
  }
  if (transition < kFirstMove)
    return model_.Choose(choices_, std::size_t{transition} - kFirstChoice);
  if (transition < kFirstEvent)
    return model_.Move(static_cast<std::size_t>(transition - kFirstMove));
  const Event& event = events_[EventOf(transition)];
  return event.happen(model_, event.each ? state.members[MemberIndexOf(transition)].name : Name{0});
}

std::string Search::DescribeTransition(Transition transition) const {
  switch (transition) {
    case kOperatorStep:
      return "the operator: " +
             (plan_.step() ? plan::Describe(*plan_.step()) : std::string("waits"));
    case kMinutesPass:
      return "minutes pass";
    case kHoursPass:
      return "hours pass";
    case kFaultsHeal:
      return "the faults heal";
    case kTakeLateStep:
      return "a late operator: " + plan::Describe(symbols_.StepOf(model_.state.late).step);
    case kDropLateStep:
      return "the late operator gives up";
    case kPlanLateStep:
      return "EVENT: another operator plans the same step";
    case kReapply:
      return "a new EtcdCluster is applied";
    default:
      break;
  }
  if (transition < kFirstMove)
    return "approved: " + choices_[std::size_t{transition} - kFirstChoice].description;
  if (transition < kFirstEvent) {
    return model_.DescribeMove(static_cast<std::size_t>(transition - kFirstMove));
  }
  const Event& event = events_[EventOf(transition)];
  return "EVENT: " + event.name +
         (event.each ? ": " + symbols_.TextOf(model_.state.members[MemberIndexOf(transition)].name)
                     : "");
}

// ---- states

void Search::Visit(StateId id) {
  model_.CheckEncryption();
  model_.CheckClosing();
  if (!model_.violations.empty() && known_[id].from != kNoState) {
    result_.counterexample =
        DescribePath(known_[id].from, known_[id].by, model_.violations.front());
    return;
  }
  MakePass();
  Assign(base_, model_.state);
  known_[id].converges = IsConverged();
  if (known_[id].converges) ++result_.converged;
  const std::size_t before = edges_.size();
  if (plan_.step()) Follow(id, kOperatorStep, false);
  const std::size_t moves = model_.moves();
  for (std::size_t i = 0; i < moves; ++i) {
    Follow(id, static_cast<Transition>(kFirstMove + i), false);
  }
  if (base_.reapply != Reapplied::kNever) Follow(id, kReapply, false);
  // Time passes while nothing else can happen; as an event, also sooner.
  if (edges_.size() == before && !known_[id].converges) {
    Follow(id, kMinutesPass, false);
    Follow(id, kHoursPass, false);
  }
  for (std::size_t i = 0; i < choices_.size(); ++i) {
    result_.offered.insert(choices_[i].action);
    Follow(id, static_cast<Transition>(kFirstChoice + i), false);
  }
  Follow(id, kFaultsHeal, false);
  if (base_.late != 0) {
    Follow(id, kTakeLateStep, false);
    Follow(id, kDropLateStep, false);
  }
  if (known_[id].events >= options_.events_max) return;
  if (options_.late_steps) Follow(id, kPlanLateStep, true);
  for (std::size_t i = 0; i < events_.size(); ++i) {
    const std::size_t count =
        events_[i].each ? std::min<std::size_t>(base_.member_count, kNamesEach) : 1;
    for (std::size_t index = 0; index < count; ++index) {
      Follow(id, static_cast<Transition>(kFirstEvent + i * kNamesEach + index), true);
    }
  }
}

void Search::Follow(StateId from, Transition transition, bool is_event) {
  if (!result_.counterexample.empty()) return;
  Assign(model_.state, base_);
  if (!Take(transition)) return;
  if (!model_.violations.empty()) {
    result_.counterexample = DescribePath(from, transition, model_.violations.front());
    return;
  }
  if (is_event) {
    outcomes_.Add(model_.state, from, transition);
    return;
  }
  const StateId to = Find(model_.state, from, transition, known_[from].events);
  if (to == from) return;
  edges_.push_back(from);
  edges_.push_back(to);
}

// The slot of this hash in the table, or where it belongs.
Search::StateId& Search::EntryOf(std::uint64_t hash) {
  std::size_t at = hash & (hashes_.size() - 1);
  while (hashes_[at] != 0 && hashes_[at] != hash) at = (at + 1) & (hashes_.size() - 1);
  if (hashes_[at] == 0) {
    hashes_[at] = hash;
    ids_[at] = kNoState;
  }
  return ids_[at];
}

void Search::Grow() {
  std::vector<std::uint64_t> hashes(hashes_.size() * 2, 0);
  std::vector<StateId> ids(hashes.size());
  hashes.swap(hashes_);
  ids.swap(ids_);
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    if (hashes[i] != 0) EntryOf(hashes[i]) = ids[i];
  }
}

Search::StateId Search::Find(const ModelState& state, StateId from, Transition transition,
                             std::uint8_t events) {
  StateId& entry = EntryOf(HashOf(state));
  if (entry == kNoState) {
    entry = static_cast<StateId>(known_.size());
    const StateId id = entry;
    known_.push_back({from, transition, events});
    waiting_.Push(state, id);
    if (known_.size() * 2 > hashes_.size()) Grow();
    return id;
  }
  return entry;
}

void Search::CheckConvergence() {
  // Most transitions lead to states that were found later, so few rounds are needed.
  for (bool changed = true; changed;) {
    changed = false;
    for (std::size_t i = edges_.size(); i > 0; i -= 2) {
      if (!known_[edges_[i - 1]].converges || known_[edges_[i - 2]].converges) continue;
      known_[edges_[i - 2]].converges = true;
      changed = true;
    }
  }
  std::size_t stuck = 0;
  StateId first = kNoState;
  for (StateId id = 0; id < known_.size(); ++id) {
    if (known_[id].converges) continue;
    ++stuck;
    if (first == kNoState || known_[id].events < known_[first].events) first = id;
  }
  if (stuck == 0) return;
  result_.counterexample = DescribePath(
      first, kOperatorStep,
      "from here the cluster never converges, as from " + std::to_string(stuck) + " states");
}

std::string Search::DescribePath(StateId id, Transition last, const std::string& end) {
  std::vector<Transition> transitions = {last};
  for (StateId at = id; known_[at].from != kNoState; at = known_[at].from) {
    transitions.push_back(known_[at].by);
  }
  std::ranges::reverse(transitions);
  const Plan plan = plan_;
  const std::string last_line = end + "\n";  // `end` may be among the violations
  std::string text;
  Assign(model_.state, start_);
  model_.violations.clear();
  for (std::size_t i = 0; i < transitions.size(); ++i) {
    MakePass();
    text += DescribeTransition(transitions[i]) + "\n";
    if (i + 1 == transitions.size()) text += plan::Describe(plan_);
    Take(transitions[i]);
  }
  text += model_.Describe() + last_line;
  model_.violations.clear();
  plan_ = plan;
  return text;
}

}  // namespace quorate::op::plan
