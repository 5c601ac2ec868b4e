// Member 1 of three. tests/sim/cluster/fitness_test.cc has whole clusters.
#include "server/fitness/judge.h"

#include <gtest/gtest.h>

namespace quorate::server::fitness {
namespace {

using std::chrono::seconds;
using Kind = PeerAnswer::Kind;

constexpr Verdict kStalledFollower = {.unfit = UnfitReason::kDiskStalled,
                                      .drains = true,
                                      .refuses = true,
                                      .has_fit_peer = true,
                                      .reaches_leader = true};

class JudgeTest : public testing::Test {
 protected:
  JudgeTest() { vitals_.leader = MemberId{2}; }

  Decision RunFor(Duration time) {
    Decision decision;
    for (const auto end = now_ + time; now_ < end; now_ += judge_.interval()) {
      decision = judge_.Step(now_, vitals_, {MemberId{1}, MemberId{2}, MemberId{3}});
      for (const MemberId id : decision.ask)
        judge_.Hear(now_, id, id.value == 2 ? second_ : third_);
      if (decision.transfer_to) ++transfers_;
    }
    return decision;
  }

  Judge judge_{MemberId{1}, seconds(1)};
  Judge::Instant now_{seconds(100)};
  Vitals vitals_;
  PeerAnswer second_{Kind::kReport};
  PeerAnswer third_{Kind::kReport};
  int transfers_ = 0;
};

TEST_F(JudgeTest, AFitMemberAsksNobody) {
  const Decision decision = RunFor(seconds(10));
  EXPECT_TRUE(decision.ask.empty());
  EXPECT_FALSE(decision.read || decision.report.troubled || decision.verdict.unfit);
}

TEST_F(JudgeTest, DrainsThroughTheRecoveryPeriodUnlessItIsNeeded) {
  for (const bool needed : {false, true}) {
    vitals_.write_running = seconds(2);
    EXPECT_EQ(RunFor(seconds(1)).verdict, kStalledFollower);
    vitals_.write_running = {};
    EXPECT_FALSE(RunFor(judge_.interval()).verdict.refuses);
    if (needed) third_.kind = Kind::kDown;
    EXPECT_EQ(RunFor(seconds(3)).verdict.drains, !needed);
    EXPECT_EQ(RunFor(seconds(2)).verdict, Verdict());
  }
}

TEST_F(JudgeTest, ALongStallWithoutAFitMajorityIsReportedButKeepsTheClients) {
  third_.kind = Kind::kSilent;
  vitals_.write_running = seconds(3);
  EXPECT_EQ(RunFor(seconds(1)).verdict, Verdict());
  vitals_.write_running = seconds(6);
  EXPECT_EQ(RunFor(seconds(1)).verdict, (Verdict{UnfitReason::kDiskStalled, false}));
}

TEST_F(JudgeTest, AMemberThatAppliesTooSlowlyLags) {
  for (int i = 0; i < 8; ++i) {
    vitals_.leader_committed = vitals_.leader_committed + 100;
    vitals_.applied = vitals_.applied + 50;
    RunFor(seconds(1));
  }
  EXPECT_EQ(RunFor(seconds(1)).verdict.unfit, UnfitReason::kLagging);
}

TEST_F(JudgeTest, ASlowMemberServesUntilCallsWouldTimeOut) {
  for (const int lag : {2, 5, 6}) {
    vitals_.read_waiting = seconds(lag);
    vitals_.applied = vitals_.applied + 1;
    const Verdict verdict = RunFor(2 * judge_.interval()).verdict;
    EXPECT_TRUE(verdict.drains);
    EXPECT_EQ(verdict.refuses, lag == 6);
    EXPECT_TRUE(verdict.reaches_leader) << "a renewal does not wait for its apply";
  }
}

TEST_F(JudgeTest, AMemberThatIsCutOffKnowsOfNoFitPeer) {
  second_.kind = third_.kind = Kind::kSilent;
  vitals_.leader = MemberId{};
  EXPECT_EQ(RunFor(seconds(3)).verdict,
            (Verdict{.unfit = UnfitReason::kNoLeader, .drains = true, .refuses = true}));
}

TEST_F(JudgeTest, AFollowerThatItsLeaderDoesNotAnswerCannotForwardRenewals) {
  second_.kind = Kind::kSilent;
  third_.report.leader = MemberId{2};
  vitals_.read_waiting = seconds(3);
  const Verdict verdict = RunFor(seconds(3)).verdict;
  EXPECT_TRUE(verdict.refuses);
  EXPECT_FALSE(verdict.reaches_leader);
  second_.kind = Kind::kReport;
  EXPECT_TRUE(RunFor(seconds(1)).verdict.reaches_leader);
}

TEST_F(JudgeTest, AFullDiskRaisesTheAlarmOnlyIfNoMajorityHasRoom) {
  vitals_.disk_full = true;
  EXPECT_FALSE(RunFor(judge_.interval()).raise_no_space) << "nobody has answered yet";
  EXPECT_EQ(RunFor(seconds(1)).verdict, (Verdict{.unfit = UnfitReason::kDiskFull,
                                                 .drains = true,
                                                 .refuses = true,
                                                 .has_fit_peer = true,
                                                 .reaches_leader = true}));
  EXPECT_FALSE(RunFor(seconds(60)).raise_no_space);
  third_.kind = Kind::kDown;
  EXPECT_FALSE(RunFor(seconds(5)).raise_no_space) << "it may be restarting";
  EXPECT_TRUE(RunFor(seconds(6)).raise_no_space);
  third_ = {Kind::kReport, {.troubled = true, .disk_full = true}};
  EXPECT_TRUE(RunFor(seconds(1)).raise_no_space);
  EXPECT_EQ(RunFor(seconds(1)).verdict, Verdict()) << "it serves reads and deletions";
}

TEST_F(JudgeTest, AnUnfitLeaderTransfersLeadershipWithPauses) {
  vitals_.leader = MemberId{1};
  vitals_.disk_full = true;
  RunFor(seconds(15));
  EXPECT_EQ(transfers_, 2);
}

TEST_F(JudgeTest, ASlowReadIsNoFaultButOneThatHangsIs) {
  vitals_.read_running = seconds(8);
  EXPECT_FALSE(RunFor(seconds(1)).report.troubled);
  vitals_.read_running = seconds(10);
  EXPECT_EQ(RunFor(seconds(1)).verdict, kStalledFollower);
}

}  // namespace
}  // namespace quorate::server::fitness
