// Every valid sequence of three events, for equal and different names, with and without an archive.
//
// QUORATE_SEQUENCES=N runs N of them, from a place that follows QUORATE_SEED_BASE; 0 runs all.
// QUORATE_SEQUENCE=N runs one, and prints its log. QUORATE_SEED_BASE also decides which sequences
// get three members, skewed clocks, spec.bootstrap.continueFrom, or a first event under 0.6.
#include <gtest/gtest.h>

#include <array>
#include <numeric>

#include "tests/operator/disasters/run_drills.h"

namespace quorate::op::disasters {
namespace {

enum class Event : std::uint8_t {
  kHibernation,
  kMoveByHibernation,
  kHandover,
  kDeletionOfPeer,
  kUnusedRehearsal,
  kRehearsal,
  kReinstallation,
  kLossOfKubernetes,
  kFailover,
  kRollbackOfVolumes,
  kLossOfVolumes,
  kRestore,
  kUndo,
};
constexpr auto kEventNames =
    std::to_array({"hibernation", "move by hibernation", "handover", "deletion of the peer",
                   "unused rehearsal", "rehearsal", "reinstallation", "loss of Kubernetes",
                   "failover", "rollback of the volumes", "loss of volumes", "restore", "undo"});

struct Sequence {
  std::array<Event, 3> events{};
  bool has_equal_names = false;
  bool archives = false;
};

bool IsRehearsal(Event event) {
  return event == Event::kUnusedRehearsal || event == Event::kRehearsal;
}

// The last event must replace the data or the cluster, or it would show nothing.
bool IsValid(const std::array<Event, 3>& events) {
  bool peer_has_cluster = false;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const Event event = events.at(i);
    if (event == Event::kUndo && (i == 0 || events.at(i - 1) != Event::kRestore)) return false;
    if (event == Event::kDeletionOfPeer && !peer_has_cluster) return false;
    if (event == Event::kMoveByHibernation || event == Event::kHandover) peer_has_cluster = true;
    if (event == Event::kDeletionOfPeer || event == Event::kFailover) peer_has_cluster = false;
  }
  return std::ranges::count_if(events, IsRehearsal) <= 1 && !IsRehearsal(events.back()) &&
         events.back() != Event::kDeletionOfPeer;
}

std::vector<Sequence> ListSequences() {
  constexpr std::size_t kCount = kEventNames.size();
  std::vector<Sequence> sequences;
  for (std::size_t number = 0; number < kCount * kCount * kCount; ++number) {
    const std::array events = {static_cast<Event>(number / kCount / kCount),
                               static_cast<Event>(number / kCount % kCount),
                               static_cast<Event>(number % kCount)};
    if (!IsValid(events)) continue;
    for (const bool has_equal_names : {false, true}) {
      for (const bool archives : {false, true})
        sequences.push_back({events, has_equal_names, archives});
    }
  }
  return sequences;
}

void Cause(Event event, const Sequence& sequence, Drill& drill, sim::Prng& random) {
  switch (event) {
    case Event::kHibernation:
      return drill.HibernateAndWake({});
    case Event::kMoveByHibernation:
      return drill.MoveByHibernation({});
    case Event::kHandover:
      return drill.HandOver(random.Chance(500));
    case Event::kDeletionOfPeer:
      return drill.DeletePeerCluster();
    case Event::kUnusedRehearsal:
    case Event::kRehearsal:
      if (sequence.has_equal_names) return drill.StartRehearsal(event == Event::kRehearsal);
      return drill.TryMove(event == Event::kRehearsal);
    case Event::kReinstallation:
      return drill.DeleteAndApply({.scope = static_cast<Deletion::Scope>(random.Below(3))});
    case Event::kLossOfKubernetes:
      return drill.RecreateFromStore();
    case Event::kFailover:
      return drill.FailOver();
    case Event::kRollbackOfVolumes:
      return drill.RollBackVolumes(random.Chance(500), random.Chance(300));
    case Event::kLossOfVolumes:
      return drill.LoseQuorum(random.Below(12));
    case Event::kRestore:
      return drill.RestoreEarlierWrite();
    case Event::kUndo:
      return drill.UndoRestore();
  }
}

std::unique_ptr<Drill> RunSequence(const Sequence& sequence, std::uint64_t seed) {
  sim::Prng random(seed);
  const bool begins_with_0_6 = random.Chance(150);
  const DrillOptions options{
      .replicas = random.Chance(200) ? 3 : 1,
      .archives = sequence.archives,
      .continues = !begins_with_0_6 && random.Chance(500),
      .begins_with_0_6 = begins_with_0_6,
      // Release 0.6 compares the clocks of different sites.
      .clock_skew = begins_with_0_6 ? std::chrono::minutes(0) : ChooseSkew(random)};
  auto drill = std::make_unique<Drill>(random.Next(), options);
  drill->CreatePeer(sequence.has_equal_names);
  for (const Event& event : sequence.events) {
    drill->Work(16);
    if (!drill->is_over()) Cause(event, sequence, *drill, random);
    if (begins_with_0_6 && &event == sequence.events.data() && !drill->is_over()) drill->Upgrade();
  }
  drill->AwaitAllMembers();
  return drill;
}

TEST(SequencesTest, NoSequenceOfThreeEventsLosesAWrite) {
  const std::vector<Sequence> all = ListSequences();
  constexpr std::uint64_t kStride = 1009;  // neighbours in the list differ too little
  ASSERT_EQ(std::gcd(kStride, all.size()), 1U);
  const std::uint64_t only = test::EnvNumber("QUORATE_SEQUENCE", all.size());
  const std::uint64_t asked = only < all.size() ? 1 : test::EnvNumber("QUORATE_SEQUENCES", 40);
  Outcomes outcomes;
  for (std::uint64_t run = 0; run < (asked == 0 ? all.size() : asked); ++run) {
    const std::uint64_t number =
        only < all.size() ? only : (test::SeedBase() + run) * kStride % all.size();
    const auto drill = RunSequence(all[number], test::SeedBase() * all.size() + number);
    if (only < all.size()) std::cout << drill->log();
    outcomes.Add(*drill);
    if (!drill->failure()) continue;
    std::string names;
    for (const Event event : all[number].events)
      names += std::string(kEventNames.at(static_cast<std::size_t>(event))) + ", ";
    ADD_FAILURE() << names << "so " << *drill->failure()
                  << "; replay: QUORATE_SEED_BASE=" << test::SeedBase()
                  << " QUORATE_SEQUENCE=" << number << " operator_disasters_test";
  }
  outcomes.Expect({{"the store has what it owes", 30},
                   {"the first choice loses least", 5},
                   {"a stated loss is true", 5},
                   {"rollback of the volumes: older data, and the newest is offered", 3},
                   {"rollback of the volumes: newest, from the store", 2}});
}

}  // namespace
}  // namespace quorate::op::disasters
