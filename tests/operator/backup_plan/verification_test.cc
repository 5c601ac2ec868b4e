#include "operator/backup_plan/verification.h"

#include <gtest/gtest.h>

#include "tests/operator/backup_plan/zones.h"

namespace quorate::op::backup_plan {
namespace {

using api::VerificationPhase;
using api::VerifyMode;
using std::chrono::hours;
using std::chrono::minutes;
using std::chrono::seconds;

constexpr const char* kGood =
    R"({"location":"db/a/u/20261121T030000Z-7","revision":7,"verified":"hashkv","hash":"815"})";
constexpr const char* kDamaged = R"({"reason":"BackupDamaged","message":"its SHA-256 is 00"})";
constexpr const char* kNoAccess = R"({"reason":"AccessDenied","message":"403"})";

// Plays controller and kubelet: one completed backup, the pod of its proof, and the clock.
class Prover {
 public:
  explicit Prover(VerifyMode mode = VerifyMode::kRestore) {
    input_.backup.meta.name = "b";
    input_.backup.status.phase = api::BackupPhase::kCompleted;
    input_.backup.spec.verify = mode;
    input_.now = At("2026-11-21T03:00:00Z");
  }

  VerificationDecision Pass() {
    VerificationDecision decision = DecideVerification(input_);
    input_.backup.status.verification = decision.status;
    if (decision.action == RunAction::kCreatePod) input_.pod = RunPod{decision.pod, {}, {}, "", ""};
    if (decision.action == RunAction::kDeletePod) input_.pod.reset();
    return decision;
  }
  // Its next attempt runs and ends like this; the pod's name.
  std::string Attempt(const std::string& report, const std::string& problem = "") {
    std::string pod = Pass().pod;
    if (!input_.pod) return "no pod";
    input_.pod->phase = report == kGood ? RunPodPhase::kSucceeded : RunPodPhase::kFailed;
    input_.pod->report = report;
    input_.pod->problem = problem;
    input_.pod->finished = input_.now;
    Pass();
    return pod;
  }
  void Later(seconds time) { input_.now += time; }
  void Ask(VerifyMode mode) { input_.backup.spec.verify = mode; }
  void Block(const std::string& why) { input_.blocked = why; }
  void LosePod() { input_.pod.reset(); }
  bool has_pod() const { return input_.pod.has_value(); }
  bool has_status() const { return input_.backup.status.verification.has_value(); }
  api::VerificationStatus status() const {
    return input_.backup.status.verification.value_or(api::VerificationStatus{});
  }
  const api::EtcdBackup& backup() const { return input_.backup; }

 private:
  VerificationInput input_;
};

TEST(TrialTest, NothingIsDoneUnlessItIsAskedFor) {
  Prover none(VerifyMode::kNone);
  EXPECT_TRUE(IsVerificationFinished(none.backup()));
  EXPECT_EQ(none.Pass().action, RunAction::kNothing);
  EXPECT_FALSE(none.has_status());
}

TEST(TrialTest, ATrialRestoreWithTheRightHashIsAProof) {
  Prover prover;
  EXPECT_FALSE(IsVerificationFinished(prover.backup()));
  EXPECT_EQ(prover.Attempt(kGood), "b-verify-1");
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPassed);
  EXPECT_EQ(prover.status().hash, "815");
  EXPECT_EQ(prover.status().message, "it was restored, and HashKV matches");
  EXPECT_FALSE(prover.has_pod());
  EXPECT_TRUE(IsVerificationFinished(prover.backup()));
}

TEST(TrialTest, OnlyTwoFindingsInARowAreDamage) {
  Prover prover;
  prover.Attempt(kDamaged);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPending) << "one may be a broken read";
  prover.Later(seconds(29));
  EXPECT_EQ(prover.Pass().action, RunAction::kNothing);
  prover.Later(seconds(1));
  EXPECT_EQ(prover.Attempt(kNoAccess), "b-verify-2");
  prover.Later(minutes(1));
  prover.Attempt(kDamaged);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPending);
  prover.Later(minutes(2));
  prover.Attempt(kDamaged);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kFailed);
  EXPECT_EQ(prover.status().message, "its SHA-256 is 00");
  prover.Later(hours(24));
  EXPECT_EQ(prover.Pass().action, RunAction::kNothing) << "that is final";
}

// No node, no access, no room, too little time: none of these speaks of the backup.
TEST(TrialTest, WhatCannotRunIsTriedAgainForever) {
  Prover prover;
  for (int i = 1; i <= 20; ++i) {
    EXPECT_EQ(prover.Attempt(i % 2 ? kNoAccess : "", "Evicted: disk"),
              "b-verify-" + std::to_string(i));
    EXPECT_EQ(prover.status().phase, VerificationPhase::kPending);
    prover.Later(hours(6));
  }
  EXPECT_EQ(prover.status().message, "Evicted: disk");
  prover.Attempt(kGood);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPassed);
}

TEST(TrialTest, APodThatFindsNoNodeIsWaitedForAndOneThatVanishedIsMadeAgain) {
  Prover prover;
  prover.Block("EtcdBackupStore s does not exist; create it");
  EXPECT_EQ(prover.Pass().action, RunAction::kNothing);
  EXPECT_EQ(prover.status().message, "EtcdBackupStore s does not exist; create it");
  prover.Block("");
  EXPECT_EQ(prover.Pass().pod, "b-verify-1");
  EXPECT_EQ(prover.Pass().action, RunAction::kNothing);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kRunning);
  prover.LosePod();
  EXPECT_EQ(prover.Pass().pod, "b-verify-1");
}

TEST(TrialTest, AnotherWishBeginsAnewOnlyIfItAsksForMore) {
  Prover prover(VerifyMode::kChecksum);
  prover.Attempt(kGood);
  EXPECT_EQ(prover.status().message, "its checksums match");
  prover.Ask(VerifyMode::kNone);
  prover.Pass();
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPassed) << "what is proven stays proven";
  prover.Ask(VerifyMode::kRestore);
  EXPECT_EQ(prover.Attempt(kGood), "b-verify-2");
  EXPECT_EQ(prover.status().mode, VerifyMode::kRestore);
  prover.Ask(VerifyMode::kChecksum);
  EXPECT_EQ(prover.Pass().action, RunAction::kNothing);
}

TEST(TrialTest, AFailedProofCanBeAskedForAgain) {
  Prover prover;
  prover.Attempt(kDamaged);
  prover.Later(minutes(1));
  prover.Attempt(kDamaged);
  ASSERT_EQ(prover.status().phase, VerificationPhase::kFailed);
  prover.Ask(VerifyMode::kNone);
  prover.Pass();
  EXPECT_FALSE(prover.has_status());
  prover.Ask(VerifyMode::kRestore);
  prover.Attempt(kGood);
  EXPECT_EQ(prover.status().phase, VerificationPhase::kPassed);
}

TEST(TrialTest, ScratchSpaceFollowsTheSnapshot) {
  api::EtcdBackup backup;
  backup.status.size_bytes = std::int64_t{8} << 30;
  backup.spec.verify = VerifyMode::kRestore;
  EXPECT_EQ(ScratchBytes(backup), (std::int64_t{20} << 30) + (256 << 20));
  backup.spec.verify = VerifyMode::kChecksum;
  EXPECT_EQ(ScratchBytes(backup), (std::int64_t{8} << 30) + (256 << 20));
}

}  // namespace
}  // namespace quorate::op::backup_plan
