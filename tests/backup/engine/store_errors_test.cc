// A temporarily unreadable backup is not reported as damaged, and never causes a fallback to an
// older one.
#include <gmock/gmock.h>

#include "backup/archive/store_query.h"
#include "backup/contract/failure.h"
#include "backup/restore/archive_history.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/object_names.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/backup/engine/no_progress.h"

namespace quorate::backup {
namespace {

using testing::HasSubstr;

class StoreErrorsTest : public testing::Test {
 protected:
  void SetUp() override {
    world_.Play({[&] { older_ = world_.Backup(); }, [&] { world_.Write(2); },
                 [&] { newer_ = world_.Backup(); }, [&] { world_.Write(2); }, [] {}});
  }
  void FailReads(const std::string& part, Code code) {
    world_.bucket.fault = [=](Request request, const std::string& key) -> Status {
      if (request != Request::kRead || key.find(part) == std::string::npos) return {};
      return Error{code, "refused"};
    };
  }
  // The location that is found, or the reason.
  std::string Found(const std::string& location) {
    const auto entry = snapshot::Find(world_.store, location);
    return entry.ok() ? entry->location : failure::ReasonOf(entry.error());
  }
  // The reason why `backup verify --revision=5` fails.
  std::string VerifyFailureReason() {
    const archive::RestoreTarget target{.revision = 5};
    const archive::RestorePlan plan = archive::PlanRestore(world_.store, newer_, target).value();
    const auto later = restore::ArchivedHistory::Open(world_.store, plan, target, {});
    sim::Disk disk(1);
    const auto verified =
        restore::Verify(world_.store, plan.backup, disk, "scratch", false, Ignore, {later->get()});
    return verified.ok() ? "" : failure::ReasonOf(verified.error());
  }

  BackupWorld world_;
  std::string older_;
  std::string newer_;
};

TEST_F(StoreErrorsTest, LatestFailsIfTheNewestManifestCannotBeRead) {
  FailReads(newer_, Code::kUnavailable);
  EXPECT_EQ(Found("latest"), "StoreUnreachable");
  EXPECT_EQ(world_.Restore({.revision = 5}).reason, "StoreUnreachable");
  FailReads(newer_, Code::kPermissionDenied);
  EXPECT_EQ(Found(newer_), "AccessDenied");
}

// A failed backup deleted its snapshot although it could not delete its manifest.
TEST_F(StoreErrorsTest, AFailedBackupLeavesNoManifestWithoutASnapshot) {
  world_.Write(2);
  world_.bucket.fault = [](Request request, const std::string& key) -> Status {
    const bool fails = request == Request::kPutAnswer || request == Request::kDelete;
    if (!fails || !key.ends_with("/manifest.json")) return {};
    return Error{Code::kUnavailable, "503 Slow Down"};
  };
  ASSERT_EQ(world_.Backup(), "");
  world_.bucket.fault = nullptr;
  EXPECT_EQ(world_.Restore({.newest = true}).message, "");
}

// A lifecycle rule has moved it to an archive tier.
TEST_F(StoreErrorsTest, IgnoresAnOlderUnreadableManifest) {
  FailReads(older_, Code::kPermissionDenied);
  EXPECT_EQ(Found("latest"), newer_);
  EXPECT_EQ(world_.Restore({.revision = 5}).reason, "");
}

TEST_F(StoreErrorsTest, LatestReportsThatItSkipsADamagedManifest) {
  world_.bucket.objects[newer_ + "/manifest.json"] = "{";
  EXPECT_EQ(Found(newer_), "BackupDamaged");
  EXPECT_THAT(snapshot::Find(world_.store, "latest")->doubt, HasSubstr(newer_ + " is damaged"));
}

TEST_F(StoreErrorsTest, ReportsTheDamageIfNoIntactBackupIsLeft) {
  world_.bucket.objects[older_ + "/manifest.json"] = "{";
  EXPECT_THAT(world_.Restore({.revision = 2}).message, HasSubstr(older_ + " is damaged"));
  world_.bucket.objects[newer_ + "/manifest.json"] = "{";
  EXPECT_EQ(Found("latest"), "BackupDamaged");
  EXPECT_THAT(snapshot::Find(world_.store, "latest").error().message,
              testing::AllOf(HasSubstr(newer_ + " is damaged"), HasSubstr("use another backup")));
  EXPECT_EQ(Found("elsewhere/latest"), "BackupNotFound");
}

TEST_F(StoreErrorsTest, AnErrorOfASegmentKeepsItsReason) {
  EXPECT_EQ(VerifyFailureReason(), "");
  FailReads("/0000", Code::kUnavailable);
  EXPECT_EQ(VerifyFailureReason(), "StoreUnreachable");
  world_.bucket.fault = {};
  for (auto& [key, bytes] : world_.bucket.objects) {
    if (archive::ParseSegmentName(snapshot::NameIn(key)))
      bytes = archive::SealSegment(bytes, key, codec::SealKey{"k", std::string(32, 'k')});
  }
  EXPECT_EQ(VerifyFailureReason(), "KeyMissing");
}

TEST_F(StoreErrorsTest, ABackupWithoutItsSnapshotIsNotAdvertised) {
  world_.bucket.objects.erase(older_ + "/snapshot.db.zst");
  EXPECT_EQ(snapshot::List(world_.store, "").value().at(0).problem, "snapshot.db.zst is missing");
  EXPECT_EQ(world_.Ranges().at(0).first, 3);
}

// Some stores report a folder as an empty object.
TEST_F(StoreErrorsTest, AnEmptyObjectIsNotASnapshotFile) {
  world_.bucket.objects[BackupWorld::kFolder] = "";
  EXPECT_EQ(world_.Restore({.revision = 5}).reason, "");
  world_.bucket.objects[older_] = "";
  EXPECT_TRUE(snapshot::Delete(world_.store, older_).ok());
  EXPECT_TRUE(snapshot::Delete(world_.store, older_).ok());
}

TEST_F(StoreErrorsTest, ARefusalNamesWhatTheStoreLacks) {
  EXPECT_THAT(world_.Restore({.revision = 5}, "db").message,
              testing::StartsWith("no complete backup below mem://db;"));
  std::erase_if(world_.bucket.objects,
                [](const auto& object) { return object.first.starts_with("ns/db/u/archive/"); });
  EXPECT_THAT(world_.Restore({.revision = 5}, newer_).message,
              HasSubstr("if the archive is in another store"));
}

TEST_F(StoreErrorsTest, SegmentsAreFetchedAheadAndOnlyOnce) {
  world_.options.segment_bytes = 1;
  world_.Play({[&] { world_.Write(95); }, [] {}});
  std::vector<std::unique_ptr<objectstore::ObjectStore>> handles(4);
  for (auto& handle : handles) handle = std::make_unique<MemoryStore>(world_.bucket);
  world_.bucket.reads.clear();
  int by_caller = 0;
  world_.bucket.fault = [&, caller = std::this_thread::get_id()](Request, const std::string& key) {
    if (archive::ParseSegmentName(snapshot::NameIn(key)) && std::this_thread::get_id() == caller)
      ++by_caller;
    return Status();
  };
  const Outcome outcome = world_.Restore({.revision = 100}, newer_,
                                         std::make_unique<archive::StorePool>(std::move(handles)));
  EXPECT_EQ(outcome.state, world_.cluster.current().StateAt(100));
  EXPECT_EQ(by_caller, 1);
  EXPECT_THAT(world_.bucket.reads, testing::Each(testing::Pair(testing::_, 1)));
}

}  // namespace
}  // namespace quorate::backup
