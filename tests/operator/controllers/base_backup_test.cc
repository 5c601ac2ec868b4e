// DecideBaseBackups: when the operator takes a backup by itself, and how many of them stay.
#include "operator/controllers/backup/base_backup.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "operator/api/names.h"
#include "operator/controllers/backup/backup_record.h"
#include "operator/controllers/backup/job_pod.h"
#include "operator/model/account_record.h"
#include "operator/model/timeline.h"
#include "tests/operator/api/history_edits.h"

namespace quorate::op::controllers {
namespace {

class BaseBackupTest : public testing::Test {
 protected:
  BaseBackupTest() {
    input_.cluster.meta.name = "a";
    input_.cluster.meta.uid = "u";
    input_.now = api::Time(std::chrono::hours(490'000));
  }

  void Pass(int minutes) { input_.now += std::chrono::minutes(minutes); }
  void Branch() {
    Pass(1);
    model::Fork(input_.cluster, "UndoRecovery", input_.now);
    Pass(1);
  }
  void End(api::BackupPhase phase) {
    api::BackupStatus& status = input_.backups.back().status;
    status.phase = phase;
    status.cluster_uid = "u";
    status.completion_time = input_.now;
  }
  void BackUpByHand(const std::string& name) {
    api::EtcdBackup& backup = input_.backups.emplace_back();
    backup.meta.name = name;
    backup.spec.store_ref.name = "s";
    End(api::BackupPhase::kCompleted);
  }
  void CopyLast() {
    api::EtcdBackup& backup = input_.backups.back();
    if (backup.spec.copy_store_ref)
      backup.status.copy.emplace().phase = api::BackupPhase::kCompleted;
  }
  // One pass of the controller; whether it created a backup.
  bool Reconcile() {
    const backup::BaseBackupDecision decision = backup::DecideBaseBackups(input_);
    for (const api::EtcdBackup& expired : decision.expired) std::erase(input_.backups, expired);
    if (decision.create) input_.backups.push_back(*decision.create);
    return decision.create.has_value();
  }
  std::ptrdiff_t Bases() const {
    return std::ranges::count_if(input_.backups, model::IsBaseBackup);
  }

  backup::BaseBackupInput input_;
};

TEST_F(BaseBackupTest, ANewTimelineGetsOneBackupInTheStoresOfItsArchive) {
  input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  BackUpByHand("monday");
  EXPECT_FALSE(Reconcile());
  Branch();
  ASSERT_TRUE(Reconcile());
  EXPECT_EQ(input_.backups.back().spec.store_ref.name, "s");
  EXPECT_EQ(input_.backups.back().spec.copy_store_ref, api::LocalRef{"far"});
  Pass(30);
  EXPECT_FALSE(Reconcile()) << "it has not ended";
  End(api::BackupPhase::kCompleted);
  Pass(30);
  EXPECT_FALSE(Reconcile());
}

class RenewalTest : public BaseBackupTest {
 protected:
  RenewalTest() {
    input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
    input_.cluster.spec.archive->keep_for = std::chrono::days(30);
    Branch();
  }
  void PassDays(int days) { Pass(days * 24 * 60); }
  void TakeBase(api::BackupPhase phase = api::BackupPhase::kCompleted) {
    ASSERT_TRUE(Reconcile());
    End(phase);
  }
  void FailVerificationOfLast() {
    input_.backups.back().status.verification.emplace().phase = api::VerificationPhase::kFailed;
  }
  // Runs a daily schedule without copies for a year. Returns the most days of changes that the
  // archive had to keep; in the second store, if it has one.
  int RunYear(int daily) {
    const api::Duration keep_for = input_.cluster.spec.archive->keep_for;
    const api::Time start = input_.now;
    std::chrono::days longest{};
    for (int day = 0; day < 365; ++day) {
      if (Reconcile()) {
        End(api::BackupPhase::kCompleted);
        CopyLast();
        ++taken_;
      }
      Pass(60);
      BackUpByHand("day-" + std::to_string(day));
      std::erase_if(input_.backups, [&](const api::EtcdBackup& backup) {
        return backup.meta.name == "day-" + std::to_string(day - daily);
      });
      Pass(23 * 60);
      std::optional<api::Time> needed_since;
      for (const api::EtcdBackup& backup : input_.backups) {
        if (backup.spec.copy_store_ref != input_.cluster.spec.archive->copy_store_ref) continue;
        if (backup.status.completion_time <= input_.now - keep_for)
          needed_since = std::max(needed_since, backup.status.completion_time);
      }
      EXPECT_TRUE(needed_since || input_.now - start < keep_for) << "the window is short: " << day;
      const auto kept = input_.now - needed_since.value_or(start);
      longest = std::max(longest, std::chrono::floor<std::chrono::days>(kept));
    }
    return static_cast<int>(longest.count());
  }

  int taken_ = 0;
};

TEST_F(RenewalTest, OldChangesExpireAlthoughTheScheduleKeepsNoBackupForTheWholeWindow) {
  EXPECT_LE(RunYear(/*daily=*/14), 90);
  EXPECT_EQ(taken_, 7);
  EXPECT_LE(Bases(), 2);
}

TEST_F(RenewalTest, AScheduleThatCoversTheWindowNeedsNone) {
  EXPECT_LE(RunYear(/*daily=*/35), 31);
  EXPECT_EQ(taken_, 1);
  EXPECT_EQ(Bases(), 0);
}

TEST_F(RenewalTest, OneManualBackupDoesNotKeepAllLaterChanges) {
  BackUpByHand("once");
  EXPECT_LE(RunYear(/*daily=*/14), 90);
}

TEST_F(RenewalTest, TheSecondStoreKeepsItsWindowAlthoughTheOtherBackupsAreNotCopied) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  EXPECT_LE(RunYear(/*daily=*/35), 90);
  EXPECT_EQ(taken_, 7);
  EXPECT_LE(Bases(), 2);
}

TEST_F(RenewalTest, AnOutageOfTheSecondStoreCausesFewBackupsAndCostsItNoBase) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  input_.cluster.spec.archive->keep_for = std::chrono::hours(1);
  TakeBase();
  CopyLast();
  const api::EtcdBackup copied = input_.backups.back();
  for (int hour = 0; hour < 20 * 24; ++hour) {
    Pass(60);
    std::erase_if(input_.backups, [&](const api::EtcdBackup& backup) {
      return backup.meta.name == "hour-" + std::to_string(hour - 3);
    });
    BackUpByHand("hour-" + std::to_string(hour));
    if (!Reconcile()) continue;
    End(api::BackupPhase::kCompleted);
    ++taken_;
  }
  EXPECT_EQ(taken_, 2);
  EXPECT_EQ(Bases(), 2);
  EXPECT_EQ(input_.backups.front(), copied);
}

TEST_F(RenewalTest, UncopiedOnesDoNotDisplaceTheOnlyCopiedOne) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  TakeBase();
  CopyLast();
  const api::EtcdBackup copied = input_.backups.back();
  for (int restore = 0; restore < 8; ++restore) {
    Branch();
    TakeBase();
  }
  Pass(1);
  Reconcile();
  EXPECT_EQ(Bases(), 6);
  EXPECT_EQ(input_.backups.front(), copied);
}

TEST_F(RenewalTest, DamageInTheFirstStoreDoesNotCostTheSecondItsWindow) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  TakeBase();
  CopyLast();
  PassDays(20);
  input_.backups.back().status.damage_reported_time = input_.now;
  FailVerificationOfLast();
  input_.archive_lacked_base = input_.now;
  TakeBase();
  CopyLast();
  PassDays(29);
  Reconcile();
  EXPECT_EQ(Bases(), 2);
  PassDays(1);
  Reconcile();
  EXPECT_EQ(Bases(), 1);
}

TEST_F(RenewalTest, CopiedOnesThatWereNeverIntactDoNotPileUp) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  for (int attempt = 0; attempt < 8; ++attempt, Pass(10)) {
    TakeBase();
    CopyLast();
    FailVerificationOfLast();
  }
  EXPECT_EQ(Bases(), 2);
}

TEST_F(RenewalTest, ASecondStoreWithoutABackupGetsOne) {
  BackUpByHand("monday");
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  EXPECT_FALSE(Reconcile()) << "the store does not exist";
  input_.stores.emplace_back().meta.name = "far";
  TakeBase(api::BackupPhase::kFailed);
  Pass(23 * 60);
  EXPECT_FALSE(Reconcile());
  Pass(60);
  TakeBase();
  EXPECT_EQ(input_.backups.back().spec.copy_store_ref, api::LocalRef{"far"});
  PassDays(2);
  EXPECT_FALSE(Reconcile()) << "the second store is unreachable, and the copy is being retried";
  CopyLast();
  input_.backups.back().status.revision = 10;
  input_.archive_first_revision = 11;
  EXPECT_FALSE(Reconcile());
  input_.archive_first_revision = 12;
  EXPECT_TRUE(Reconcile()) << "the archive does not continue that backup";
}

TEST_F(RenewalTest, AScheduleWithCopiesNeedsNone) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  input_.stores.emplace_back().meta.name = "far";
  for (int day = 0; day < 100; ++day, PassDays(1)) {
    BackUpByHand("day-" + std::to_string(day));
    input_.backups.back().spec.copy_store_ref = api::LocalRef{"far"};
    ASSERT_FALSE(Reconcile()) << day;
    CopyLast();
    if (input_.backups.size() > 35) input_.backups.erase(input_.backups.begin());
  }
}

TEST_F(RenewalTest, OneThatFailsIsRepeatedAfterADay) {
  TakeBase();
  PassDays(60);
  TakeBase(api::BackupPhase::kFailed);
  Pass(23 * 60);
  EXPECT_FALSE(Reconcile());
  Pass(60);
  EXPECT_TRUE(Reconcile());
}

TEST_F(RenewalTest, NewerOnesDoNotDisplaceTheBackupThatTheWindowStartsWith) {
  TakeBase();
  input_.backups.back().meta.annotations[backup::kAnnotationForAccounts] = "true";
  const api::EtcdBackup first = input_.backups.back();
  PassDays(60);
  for (int i = 0; i < 4; ++i) {
    api::EtcdBackup& later = input_.backups.emplace_back(first);
    later.meta.name += std::to_string(i);
    End(api::BackupPhase::kCompleted);
    Pass(60);
  }
  TakeBase();
  Pass(60);
  Reconcile();
  EXPECT_EQ(input_.backups.front(), first);
}

TEST_F(RenewalTest, TheOldBackupStaysUntilItsSuccessorIsCopiedToo) {
  input_.cluster.spec.archive->copy_store_ref = api::LocalRef{"far"};
  TakeBase();
  CopyLast();
  PassDays(60);
  TakeBase();
  PassDays(31);
  Reconcile();
  EXPECT_EQ(Bases(), 2);
  CopyLast();
  Reconcile();
  EXPECT_EQ(Bases(), 1);
}

TEST_F(BaseBackupTest, WithoutAnArchiveOnlyAClusterThatHasBackupsGetsOne) {
  Branch();
  EXPECT_FALSE(Reconcile());
  BackUpByHand("monday");
  Branch();
  ASSERT_TRUE(Reconcile());
  End(api::BackupPhase::kCompleted);
  Pass(60);
  Reconcile();
  EXPECT_EQ(Bases(), 1);
  BackUpByHand("tuesday");
  Reconcile();
  EXPECT_EQ(Bases(), 0) << "the newer backup replaces it";
  EXPECT_EQ(input_.backups.size(), 2U);
}

// A rebuilt cluster had no backup until its schedule ran.
TEST_F(BaseBackupTest, ARestoredClusterWithOnlyAScheduleGetsOneInTheSchedulesStores) {
  api::EtcdBackupSchedule& schedule = input_.schedules.emplace_back();
  schedule.spec.store_ref.name = "s";
  schedule.spec.copy_store_ref = api::LocalRef{"far"};
  input_.stores.emplace_back().meta.name = "far";
  EXPECT_FALSE(Reconcile()) << "a cluster that started empty waits for its schedule";
  Branch();
  schedule.spec.suspend = true;
  EXPECT_FALSE(Reconcile());
  schedule.spec.suspend = false;
  ASSERT_TRUE(Reconcile());
  EXPECT_EQ(input_.backups.back().spec.store_ref.name, "s");
  EXPECT_EQ(input_.backups.back().spec.copy_store_ref, api::LocalRef{"far"});
  EXPECT_FALSE(Reconcile());
  End(api::BackupPhase::kCompleted);
  Pass(30);
  EXPECT_FALSE(Reconcile());
}

TEST_F(BaseBackupTest, AMovedClusterGetsOneInTheStoreOfTheMoveButACopyDoesNot) {
  input_.cluster.spec.bootstrap.emplace().restore.emplace().store_ref = api::LocalRef{"shared"};
  Branch();
  EXPECT_FALSE(Reconcile());
  input_.cluster.spec.bootstrap->handover = "spring";
  EXPECT_FALSE(Reconcile()) << "the store of the move may have been deleted since";
  input_.stores.emplace_back().meta.name = "shared";
  ASSERT_TRUE(Reconcile());
  EXPECT_EQ(input_.backups.back().spec.store_ref.name, "shared");
}

TEST_F(BaseBackupTest, WithoutAnArchiveTheSecondStoreLearnsOfANewTimeline) {
  BackUpByHand("monday");
  input_.backups.back().spec.copy_store_ref = api::LocalRef{"far"};
  Pass(1);
  BackUpByHand("safety");
  input_.backups.back().meta.annotations[backup::kAnnotationMadeFor] = "r";
  input_.stores.emplace_back().meta.name = "far";
  Branch();
  ASSERT_TRUE(Reconcile());
  EXPECT_EQ(input_.backups.back().spec.copy_store_ref, api::LocalRef{"far"});
  End(api::BackupPhase::kCompleted);
  Pass(60);
  input_.stores.clear();
  Branch();
  ASSERT_TRUE(Reconcile());
  EXPECT_FALSE(input_.backups.back().spec.copy_store_ref);
}

TEST_F(BaseBackupTest, AStoreThatOnlyKeepsOldCopiesGetsNoBaseBackup) {
  input_.stores.emplace_back().meta.name = "far";
  BackUpByHand("monday");
  input_.backups.back().spec.copy_store_ref = api::LocalRef{"far"};
  Pass(1);
  BackUpByHand("tuesday");
  api::EtcdBackupSchedule& offsite = input_.schedules.emplace_back();
  offsite.spec.store_ref.name = "s";
  offsite.spec.copy_store_ref = api::LocalRef{"far"};
  offsite.spec.suspend = true;
  Branch();
  ASSERT_TRUE(Reconcile());
  EXPECT_FALSE(input_.backups.back().spec.copy_store_ref);
}

TEST_F(BaseBackupTest, FailuresAreRetriedAfterAPauseAndDoNotPileUp) {
  input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  int attempts = 0;
  for (int minute = 0; minute < 100; ++minute, Pass(1)) {
    input_.archive_lacked_base = input_.now;
    if (!Reconcile()) continue;
    End(api::BackupPhase::kFailed);
    ++attempts;
  }
  EXPECT_EQ(attempts, 10);
  EXPECT_EQ(Bases(), 1);
}

TEST_F(BaseBackupTest, ConstantChangesOfUsersCauseFewBackupsAndKeepTheRecoveryWindow) {
  input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  Branch();
  ASSERT_TRUE(Reconcile());
  End(api::BackupPhase::kCompleted);
  const std::string first = input_.backups.front().meta.name;
  int taken = 0;
  for (int minute = 0; minute < 180; ++minute) {
    if (minute < 120) {
      input_.cluster.meta.annotations[model::kAnnotationAccounts] =
          model::FormatAccountRecord({.changed = input_.now});
    }
    Pass(1);
    if (!Reconcile()) continue;
    input_.backups.back().status.start_time = input_.now;
    End(api::BackupPhase::kCompleted);
    ++taken;
  }
  EXPECT_EQ(taken, 9);
  EXPECT_EQ(Bases(), 6);
  EXPECT_EQ(input_.backups.front().meta.name, first);
}

TEST_F(BaseBackupTest, AReportFromBeforeTheBackupCausesNoSecondOne) {
  input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  input_.archive_lacked_base = input_.now;
  ASSERT_TRUE(Reconcile());
  End(api::BackupPhase::kCompleted);
  Pass(1);
  EXPECT_FALSE(Reconcile());
  input_.archive_lacked_base = input_.now;
  EXPECT_TRUE(Reconcile()) << "the archive began after the first one";
}

TEST_F(BaseBackupTest, TheyStayWhileTheArchiveNeedsThemButNeverMoreThanFive) {
  input_.cluster.spec.archive = api::ArchiveSpec{{"s"}};
  for (int restore = 0; restore < 8; ++restore) {
    Branch();
    ASSERT_TRUE(Reconcile());
    End(api::BackupPhase::kCompleted);
  }
  Pass(1);
  BackUpByHand("nightly");
  Reconcile();
  EXPECT_EQ(Bases(), 5);

  const std::string source = input_.backups.front().meta.name;
  input_.cluster.meta.annotations["quorate.dev/incarnation"] =
      R"({"source": {"backupRef": ")" + source + R"("}})";
  input_.now += std::chrono::hours(720);
  Reconcile();
  ASSERT_EQ(Bases(), 1) << "nightly covers all of keepFor";
  EXPECT_EQ(input_.backups.front().meta.name, source);
}

}  // namespace
}  // namespace quorate::op::controllers
