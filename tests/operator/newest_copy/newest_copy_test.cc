// Sequences of events against the resolver and the planner's comparison; judge.h has the checks.
//
// QUORATE_EVENTS=N enumerates the sequences of up to N events. QUORATE_SEEDS=N samples that many
// longer ones, and QUORATE_SEED=N one of them. QUORATE_SEED_BASE also decides the clocks, the UIDs
// and the number of revisions in each write.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <iostream>
#include <map>

#include "backup/legacy/use_count.h"
#include "tests/operator/newest_copy/judge.h"
#include "tests/support/seed.h"

namespace quorate::op::newest_copy {
namespace {

using backup::archive::NewestStates;
using Events = std::vector<Event>;

constexpr std::size_t kSampledEventsMax = 12;

// Search: runs sequences, and keeps the shortest one for each kind of failure.
class Search {
 public:
  using Distortion = std::function<void(const Copies&, NewestStates&)>;

  explicit Search(Distortion distort = {}) : distort_(std::move(distort)) {}

  // In a busy sequence, clients write after each event.
  void Enumerate(std::size_t length) {
    for (const bool is_busy : {false, true}) Extend({}, length, is_busy);
  }

  void Sample(std::uint64_t seed) {
    sim::Prng random(seed);
    Copies copies(random.Next());
    const std::uint64_t writes_per_mille = random.Below(600);
    Events events;
    while (events.size() < kSampledEventsMax) {
      const Event event = random.Chance(writes_per_mille)
                              ? Event::kWrite
                              : static_cast<Event>(random.Below(kEventNames.size()));
      if (!copies.Cause(event)) continue;
      events.push_back(event);
      if (!Check(copies, events, "QUORATE_SEED=" + std::to_string(seed))) return;
    }
  }

  bool HasFound(const std::string& failure) const { return failures_.contains(failure); }

  // Also requires each outcome in this many of a thousand answers.
  void ExpectNoFailure(const std::map<std::string, int>& per_mille) {
    for (const auto& [failure, example] : failures_) ADD_FAILURE() << failure << example.text;
    EXPECT_EQ(backup::legacy::UseCount(), legacy_uses_) << "the inference of 0.6 was needed";
    std::cout << answers_ << "\tanswers\n";
    for (const auto& [outcome, times] : outcomes_) std::cout << times << "\t" << outcome << "\n";
    if (answers_ < 1000) return;
    for (const auto& [outcome, times] : per_mille)
      EXPECT_GE(outcomes_[outcome], times * answers_ / 1000) << outcome;
  }

 private:
  struct Example {
    std::size_t length = 0;
    std::string text;
  };

  void Extend(const Events& before, std::size_t length, bool is_busy) {
    for (std::size_t next = 0; length > 0 && next < kEventNames.size(); ++next) {
      Events events = before;
      events.push_back(static_cast<Event>(next));
      if (is_busy && events.back() == Event::kWrite) continue;
      if (is_busy) events.push_back(Event::kWrite);
      // All sequences with the same first event share a seed, so that a prefix stays valid.
      Copies copies(test::SeedBase() * kEventNames.size() + static_cast<std::size_t>(events[0]));
      if (std::ranges::all_of(events, [&](Event event) { return copies.Cause(event); }) &&
          Check(copies, events, "QUORATE_SEED_BASE=" + std::to_string(test::SeedBase())))
        Extend(events, length - 1, is_busy);
    }
  }

  bool Check(const Copies& copies, const Events& events, const std::string& replay) {
    NewestStates answer = copies.Resolve();
    if (distort_) distort_(copies, answer);
    const Judgement judgement = Judge(copies, answer);
    ++answers_;
    for (const std::string& outcome : judgement.outcomes) ++outcomes_[outcome];
    if (!judgement.failure) return true;
    ++outcomes_["failure: " + *judgement.failure];
    Example& example = failures_[*judgement.failure];
    if (example.length != 0 && example.length <= events.size()) return false;
    example = {events.size(), ", after: "};
    for (const Event event : events)
      example.text += std::string(kEventNames.at(static_cast<std::size_t>(event))) + ", ";
    example.text += "\n" + copies.Describe() + "the answer is " + answer.folder + " of " +
                    testing::PrintToString(answer.sides) + "; replay: " + replay +
                    " operator_newest_copy_test";
    return false;
  }

  const Distortion distort_;
  const std::uint64_t legacy_uses_ = backup::legacy::UseCount();
  std::int64_t answers_ = 0;
  std::map<std::string, std::int64_t> outcomes_;
  std::map<std::string, Example> failures_;
};

const std::map<std::string, int> kOutcomesPerMille = {{"one copy is the newest", 200},
                                                      {"the newest lacks given-up writes", 50},
                                                      {"the newest is not the last cluster", 30},
                                                      {"the newest has not the latest backup", 50},
                                                      {"the copies have diverged", 100},
                                                      {"three or more sides", 10},
                                                      {"the planner finds another copy", 100},
                                                      {"the planner finds no other copy", 200}};

TEST(NewestCopyTest, EverySequenceOfFourEventsGivesTheNewestCopyOrItsSides) {
  Search search;
  search.Enumerate(test::EnvNumber("QUORATE_EVENTS", 4));
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, LongerSequencesGiveTheNewestCopyOrItsSides) {
  const std::uint64_t count =
      test::EnvNumber("QUORATE_SEED", 0) != 0 ? 1 : test::EnvNumber("QUORATE_SEEDS", 1000);
  Search search;
  for (std::uint64_t run = 0; run < count; ++run) search.Sample(test::FirstSeed() + run);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, AnIdleCloneAddsNoWritesAlthoughItsAncestorsEntryIsShorter) {
  Search search;
  search.Sample(657385531);
  search.ExpectNoFailure(kOutcomesPerMille);
}

// The original ran on beside a clone that had been restored, and was then reinstalled.
TEST(NewestCopyTest, AReinstallationInheritsTheWritesBesideAClone) {
  Search search;
  search.Sample(5001444);
  search.ExpectNoFailure(kOutcomesPerMille);
}

// A clone and its original wrote on one timeline, and a restore then kept a part of the original's.
TEST(NewestCopyTest, APartOfTheInheritedWritesStillCounts) {
  Search search;
  search.Sample(655959729);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, AnEmptyStartDoesNotHideClustersThatHaveDeclinedEachOther) {
  Search search;
  search.Sample(461014196);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, ADecisionStandsAfterItsClusterIsGivenUpForAnotherWithoutThoseWrites) {
  Search search;
  search.Sample(901069);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, AnOriginalNoticesTheWritesThatAReinstalledCloneHasInherited) {
  Search search;
  search.Sample(953622);
  search.Sample(2002733);  // after a recovery of the clone
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, ARestoredClusterIsNotWarnedOfADistantAncestor) {
  Search search;
  search.Sample(2000923);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, ACloneThatWasGivenUpDiscardsNoLaterWritesOfItsOriginal) {
  Search search;
  search.Sample(2093651);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, GivingUpARecoveredClusterAlsoGivesUpItsEarlierInstallation) {
  Search search;
  search.Sample(2061508);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(NewestCopyTest, ADecisionReachesACopyThatIsContainedOnlyStepByStep) {
  Search search;
  search.Sample(2025322);
  search.ExpectNoFailure(kOutcomesPerMille);
}

TEST(JudgeTest, NoticesAResolverThatTrustsClocks) {
  Search search([](const Copies& copies, NewestStates& answer) {
    answer.folder = backup::snapshot::FolderAbove(copies.contents().entries.back().location);
    answer.sides.clear();
  });
  search.Enumerate(2);
  EXPECT_TRUE(search.HasFound("the newest copy lacks a write that nobody has given up"));
}

TEST(JudgeTest, NoticesAnAmbiguousAnswerWithThePositionOfItsFirstSide) {
  Search search([](const Copies&, NewestStates& answer) {
    if (!answer.copies.empty()) answer.position = answer.copies.front().position;
  });
  search.Enumerate(2);
  EXPECT_TRUE(search.HasFound("an ambiguous answer has a position"));
}

TEST(JudgeTest, NoticesSidesInTheWrongOrder) {
  Search search([](const Copies&, NewestStates& answer) {
    if (answer.sides.size() != 2) return;
    std::swap(answer.sides[0], answer.sides[1]);
    std::swap(answer.ends[0], answer.ends[1]);
  });
  search.Enumerate(2);
  EXPECT_TRUE(search.HasFound("the first side loses more than another copy"));
}

TEST(JudgeTest, NoticesAPlannerThatIsNotToldOfTheCopies) {
  Search search([](const Copies&, NewestStates& answer) { answer.copies.clear(); });
  search.Enumerate(2);
  EXPECT_TRUE(search.HasFound("the cluster lacks a write, and the planner finds no other copy"));
}

}  // namespace
}  // namespace quorate::op::newest_copy
