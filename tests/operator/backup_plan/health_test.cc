#include "operator/backup_plan/health.h"

#include <gtest/gtest.h>

#include "tests/operator/backup_plan/zones.h"

namespace quorate::op::backup_plan {
namespace {

using api::ConditionStatus;
using api::VerificationPhase;

api::EtcdBackup Ended(const std::string& name, int hour, api::BackupPhase phase) {
  api::EtcdBackup run;
  run.meta.name = name;
  run.status.phase = phase;
  run.status.reason = "AccessDenied";
  run.status.message = "403";
  run.status.completion_time = At("2026-11-21T00:00:00Z") + std::chrono::hours(hour);
  return run;
}

api::EtcdBackup WithVerification(const std::string& name, int hour, VerificationPhase phase,
                                 int attempt) {
  api::EtcdBackup run = Ended(name, hour, api::BackupPhase::kCompleted);
  run.status.verification = api::VerificationStatus{
      phase, api::VerifyMode::kRestore, attempt, {}, "", "", "as the pod said"};
  return run;
}

std::string Say(const Health& health) {
  return std::string(api::Word(health.status)) + " " + health.reason + ": " + health.message;
}

TEST(HealthTest, TheLastRunDeterminesTheHealth) {
  const auto good = Ended("good", 1, api::BackupPhase::kCompleted);
  const auto bad = Ended("bad", 2, api::BackupPhase::kFailed);
  EXPECT_EQ(Say(HealthOf({})), "Unknown NoRunYet: no run has finished yet");
  EXPECT_EQ(Say(HealthOf({good})), "True LastRunCompleted: run good completed");
  EXPECT_EQ(Say(HealthOf({bad, good})), "False AccessDenied: run bad failed: 403");
}

TEST(HealthTest, AFailedVerificationCountsUntilANewerRunIsVerified) {
  const auto failed = WithVerification("b1", 1, VerificationPhase::kFailed, 2);
  const auto later = Ended("b2", 2, api::BackupPhase::kCompleted);
  EXPECT_EQ(Say(HealthOf({failed, later})),
            "False VerificationFailed: run b1 cannot be restored: as the pod said");
  const auto verified = WithVerification("b3", 3, VerificationPhase::kPassed, 1);
  EXPECT_EQ(HealthOf({failed, later, verified}).status, ConditionStatus::kTrue);
}

TEST(HealthTest, AVerificationThatCannotRunIsReportedOnlyAfterSomeAttempts) {
  EXPECT_EQ(HealthOf({WithVerification("b", 1, VerificationPhase::kPending, 2)}).status,
            ConditionStatus::kTrue);
  EXPECT_EQ(Say(HealthOf({WithVerification("b", 1, VerificationPhase::kPending, 3)})),
            "False VerificationWaits: run b could not be verified yet and will be retried: as the "
            "pod said");
}

TEST(HealthTest, ABackupThatDoesNotReachItsSecondStoreIsReported) {
  api::EtcdBackup run = Ended("b", 1, api::BackupPhase::kCompleted);
  run.status.copy = api::CopyStatus{api::BackupPhase::kPending, 2, {}, "", "403"};
  EXPECT_EQ(HealthOf({run}).status, ConditionStatus::kTrue);
  run.status.copy->attempt = 3;
  EXPECT_EQ(Say(HealthOf({run})),
            "False NotCopied: run b has not been copied to its second store: 403");
  run.status.copy->phase = api::BackupPhase::kCompleted;
  EXPECT_EQ(HealthOf({run}).status, ConditionStatus::kTrue);
}

TEST(HealthTest, ManyClustersAreSummarizedInOneMessage) {
  const Health well{ConditionStatus::kTrue, "LastRunCompleted", "run x completed"};
  const Health ill{ConditionStatus::kFalse, "AccessDenied", "run y failed: 403"};
  const Health unknown{ConditionStatus::kUnknown, "NoRunYet", ""};
  EXPECT_EQ(CombineHealth({}).reason, "NoClusters");
  EXPECT_EQ(CombineHealth({{"a", unknown}}).status, ConditionStatus::kUnknown);
  EXPECT_EQ(Say(CombineHealth({{"a", well}, {"b", unknown}})),
            "True LastRunCompleted: the last runs of 1 of 2 clusters completed");
  EXPECT_EQ(Say(CombineHealth({{"a", well}, {"b", ill}, {"c", ill}})),
            "False AccessDenied: 2 of 3 clusters need attention; b: run y failed: 403");
}

}  // namespace
}  // namespace quorate::op::backup_plan
