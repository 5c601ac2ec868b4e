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

// Plays controller and kubelet for one completed backup, its verification pod, and the clock.
class VerificationDriver {
 public:
  explicit VerificationDriver(VerifyMode mode = VerifyMode::kRestore) {
    input_.backup.meta.name = "b";
    input_.backup.status.phase = api::BackupPhase::kCompleted;
    input_.backup.spec.verify = mode;
    input_.now = At("2026-11-21T03:00:00Z");
  }

  VerificationDecision Pass() {
    VerificationDecision decision = DecideVerification(input_);
    input_.backup.status.verification = decision.status;
    if (decision.action == RunAction::kCreatePod) input_.pod = JobRunning{};
    if (decision.action == RunAction::kDeletePod) input_.pod = JobAbsent{};
    return decision;
  }
  // Runs the next attempt with this result, and returns the pod's name.
  std::string Attempt(const std::string& report, const std::string& problem = "") {
    std::string pod = Pass().pod;
    if (!has_pod()) return "no pod";
    input_.pod = EndedJob(report == kGood, report, input_.now, problem);
    Pass();
    return pod;
  }
  void Later(seconds time) { input_.now += time; }
  void Ask(VerifyMode mode) { input_.backup.spec.verify = mode; }
  void Block(const std::string& why) { input_.blocked = why; }
  void LosePod() { input_.pod = JobAbsent{}; }
  bool has_pod() const { return !std::holds_alternative<JobAbsent>(input_.pod); }
  bool has_status() const { return input_.backup.status.verification.has_value(); }
  api::VerificationStatus status() const {
    return input_.backup.status.verification.value_or(api::VerificationStatus{});
  }
  const api::EtcdBackup& backup() const { return input_.backup; }

 private:
  RunInput input_;
};

TEST(VerificationTest, NothingIsDoneUnlessItIsAskedFor) {
  VerificationDriver none(VerifyMode::kNone);
  EXPECT_TRUE(IsVerificationFinished(none.backup()));
  EXPECT_EQ(none.Pass().action, RunAction::kNothing);
  EXPECT_FALSE(none.has_status());
}

TEST(VerificationTest, ATestRestoreWithTheRightHashPasses) {
  VerificationDriver driver;
  EXPECT_FALSE(IsVerificationFinished(driver.backup()));
  EXPECT_EQ(driver.Attempt(kGood), "b-verify-1");
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPassed);
  EXPECT_EQ(driver.status().hash, "815");
  EXPECT_EQ(driver.status().message, "the test restore passed, and HashKV matches");
  EXPECT_FALSE(driver.has_pod());
  EXPECT_TRUE(IsVerificationFinished(driver.backup()));
}

TEST(VerificationTest, DamageIsReportedOnlyAfterTwoConsecutiveFindings) {
  VerificationDriver driver;
  driver.Attempt(kDamaged);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPending) << "one may be a broken read";
  driver.Later(seconds(29));
  EXPECT_EQ(driver.Pass().action, RunAction::kNothing);
  driver.Later(seconds(1));
  EXPECT_EQ(driver.Attempt(kNoAccess), "b-verify-2");
  driver.Later(minutes(1));
  driver.Attempt(kDamaged);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPending);
  driver.Later(minutes(2));
  driver.Attempt(kDamaged);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kFailed);
  EXPECT_EQ(driver.status().message, "its SHA-256 is 00");
  driver.Later(hours(24));
  EXPECT_EQ(driver.Pass().action, RunAction::kNothing) << "that is final";
}

// No node, no access, no disk space or a timeout: none of these says anything about the backup.
TEST(VerificationTest, AnAttemptThatCannotRunIsRetriedForever) {
  VerificationDriver driver;
  for (int i = 1; i <= 20; ++i) {
    EXPECT_EQ(driver.Attempt(i % 2 ? kNoAccess : "", "Evicted: disk"),
              "b-verify-" + std::to_string(i));
    EXPECT_EQ(driver.status().phase, VerificationPhase::kPending);
    driver.Later(hours(6));
  }
  EXPECT_EQ(driver.status().message, "Evicted: disk");
  driver.Attempt(kGood);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPassed);
}

TEST(VerificationTest, AnUnschedulablePodIsAwaitedAndAVanishedOneIsRecreated) {
  VerificationDriver driver;
  driver.Block("EtcdBackupStore s does not exist; create it");
  EXPECT_EQ(driver.Pass().action, RunAction::kNothing);
  EXPECT_EQ(driver.status().message, "EtcdBackupStore s does not exist; create it");
  driver.Block("");
  EXPECT_EQ(driver.Pass().pod, "b-verify-1");
  EXPECT_EQ(driver.Pass().action, RunAction::kNothing);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kRunning);
  driver.LosePod();
  EXPECT_EQ(driver.Pass().pod, "b-verify-1");
}

TEST(VerificationTest, AChangedModeStartsAgainOnlyIfItIsStricter) {
  VerificationDriver driver(VerifyMode::kChecksum);
  driver.Attempt(kGood);
  EXPECT_EQ(driver.status().message, "the backup's checksums match");
  driver.Ask(VerifyMode::kNone);
  driver.Pass();
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPassed)
      << "a verified backup stays verified";
  driver.Ask(VerifyMode::kRestore);
  EXPECT_EQ(driver.Attempt(kGood), "b-verify-2");
  EXPECT_EQ(driver.status().mode, VerifyMode::kRestore);
  driver.Ask(VerifyMode::kChecksum);
  EXPECT_EQ(driver.Pass().action, RunAction::kNothing);
}

TEST(VerificationTest, AFailedVerificationCanBeRequestedAgain) {
  VerificationDriver driver;
  driver.Attempt(kDamaged);
  driver.Later(minutes(1));
  driver.Attempt(kDamaged);
  ASSERT_EQ(driver.status().phase, VerificationPhase::kFailed);
  driver.Ask(VerifyMode::kNone);
  driver.Pass();
  EXPECT_FALSE(driver.has_status());
  driver.Ask(VerifyMode::kRestore);
  driver.Attempt(kGood);
  EXPECT_EQ(driver.status().phase, VerificationPhase::kPassed);
}

TEST(VerificationTest, ScratchSpaceFollowsTheSnapshot) {
  api::EtcdBackup backup;
  backup.status.size_bytes = std::int64_t{8} << 30;
  backup.spec.verify = VerifyMode::kRestore;
  EXPECT_EQ(ScratchBytes(backup), (std::int64_t{20} << 30) + (256 << 20));
  backup.spec.verify = VerifyMode::kChecksum;
  EXPECT_EQ(ScratchBytes(backup), (std::int64_t{8} << 30) + (256 << 20));
}

}  // namespace
}  // namespace quorate::op::backup_plan
