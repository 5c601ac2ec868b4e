// Which stored backups `quoratectl backup untracked` gives to the operator.
#include "backup/contract/backup_owner.h"
#include "backup/snapshot/keep_marker.h"
#include "tests/backup/engine/resolver_fixture.h"

namespace quorate::backup {
namespace {

namespace contract = backup_contract;

class UntrackedTest : public ResolverTest {
 protected:
  void SetOwner(bool deletes) {
    std::string& text = world_.bucket.objects.at(base_ + "/manifest.json");
    snapshot::Manifest manifest = snapshot::ParseManifest(text).value();
    manifest.owner = {"nightly-1", "nightly", "far", false, deletes};
    text = snapshot::ToJson(manifest);
  }
  contract::UntrackedBackups Ask(const std::string& folder = "ns/db/u") {
    const std::string output = Command({"untracked", folder});
    return contract::ParseUntrackedReport(output.substr(output.find('{'))).value();
  }
};

TEST_F(UntrackedTest, ABackupOfAnEarlierReleaseIsOnlyCounted) {
  EXPECT_EQ(Ask(), contract::UntrackedBackups{.unmanaged = 1});
  variables_[contract::kTrackedVariable] = "0," + contract::TrackingIdOf(base_);
  EXPECT_EQ(Ask(), contract::UntrackedBackups());
}

TEST_F(UntrackedTest, ABackupWithThePolicyDeleteIsReportedUntilItIsKept) {
  SetOwner(true);
  const contract::UntrackedBackups found = Ask();
  ASSERT_EQ(found.backups.size(), 1U);
  EXPECT_EQ(found.backups[0].location, base_);
  EXPECT_EQ(found.backups[0].owner.schedule, "nightly");
  ASSERT_TRUE(snapshot::MarkAsKept(world_.store, base_).ok());
  EXPECT_EQ(Ask(), contract::UntrackedBackups());
  variables_[contract::kWithRetainedVariable] = "true";
  EXPECT_FALSE(Ask().backups.at(0).owner.deletes);
  variables_[contract::kSpareKeptVariable] = "true";
  EXPECT_NE(Command({"delete", base_}).find("is marked as kept, and stays"), std::string::npos);
  ASSERT_TRUE(snapshot::Delete(world_.store, base_).ok());
  EXPECT_TRUE(snapshot::ListKept(world_.store, "ns/db/u").value().empty());
}

TEST_F(UntrackedTest, AnEarlierFolderCountsOnlyIfItsDataWasTakenAndItHasNotRunOn) {
  SetOwner(true);
  EXPECT_EQ(Ask("ns/db/2"), contract::UntrackedBackups{.unmanaged = 1});
  const auto take = [&](std::chrono::hours ago) {
    const std::string time = snapshot::ToText(
        std::chrono::floor<std::chrono::milliseconds>(world_.clock.WallNow() - ago));
    variables_[contract::kOriginVariable] =
        contract::FormatFolderOrigin({"ns/db/2",
                                      contract::kOriginRestore,
                                      {{"ns/db/u", world_.Resolve({}, "ns/db").newest, time}}});
  };
  take(std::chrono::hours(3));  // its cluster has been idle, but has taken a backup since
  EXPECT_TRUE(Ask("ns/db/2").earlier_uids.empty());
  take(std::chrono::hours(1));  // its archiver still runs
  EXPECT_TRUE(Ask("ns/db/2").earlier_uids.empty());
  take(std::chrono::hours(0));
  EXPECT_EQ(Ask("ns/db/2").earlier_uids, std::set<std::string>{"u"});
  EXPECT_EQ(Ask("ns/db/2").backups.size(), 1U);
  Archive(1);
  EXPECT_EQ(Ask("ns/db/2"), contract::UntrackedBackups{.unmanaged = 1});
}

}  // namespace
}  // namespace quorate::backup
