// A folder's origin: what it says about other copies, and how the store keeps it.
#include <gtest/gtest.h>

#include "backup/contract/folder_origin.h"
#include "backup/snapshot/origin_records.h"
#include "tests/backup/engine/backup_world.h"

namespace quorate::backup {
namespace {

using backup_contract::Copy;
using backup_contract::FolderOrigin;
using backup_contract::Order;

backup_contract::Position InitialAt(std::int64_t revision) {
  return backup_contract::MakePosition({}, "initial", "a", revision);
}

// The folder ns/db/2 has resumed on copies of the volumes of ns/db/1, which ended at revision 36.
FolderOrigin ResumedOrigin() {
  return {"ns/db/2", backup_contract::kOriginVolumes, {{"ns/db/1", InitialAt(36)}}};
}

Copy OriginalAt(std::int64_t revision) {
  return {"ns/db/1", InitialAt(revision), /*has_origin=*/true};
}

TEST(OriginTest, ResumedVolumesContainTheOriginalOnlyUpToTheirRevision) {
  EXPECT_EQ(Compare(ResumedOrigin(), InitialAt(36), OriginalAt(36)), Order::kSame);
  EXPECT_EQ(Compare(ResumedOrigin(), InitialAt(90), OriginalAt(36)), Order::kContains);
  EXPECT_EQ(Compare(ResumedOrigin(), InitialAt(36), OriginalAt(50)), Order::kContained);
}

TEST(OriginTest, TheSameRevisionsInTwoFoldersAreDifferentWrites) {
  for (const std::int64_t own : {40, 50, 90})
    EXPECT_EQ(Compare(ResumedOrigin(), InitialAt(own), OriginalAt(50)), Order::kDiverged) << own;
}

TEST(OriginTest, ACopyThatWasGivenUpCountsAgainOnceItHasRunOn) {
  FolderOrigin origin = ResumedOrigin();
  origin.given_up = {{"ns/db/1", InitialAt(50)}};
  EXPECT_EQ(Compare(origin, InitialAt(40), OriginalAt(50)), Order::kContains);
  EXPECT_EQ(Compare(origin, InitialAt(40), OriginalAt(51)), Order::kDiverged);
}

TEST(OriginTest, TheRecordsOfAFolderAreMergedAndEachIsStoredOnce) {
  BackupWorld world;
  FolderOrigin origin = ResumedOrigin();
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, origin).ok());
  origin.given_up = {{"ns/db/1", InitialAt(50)}};
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, origin).ok());
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, origin).ok());
  EXPECT_EQ(world.store.List("ns/db/2/origins/").value().size(), 2U);
  EXPECT_EQ(snapshot::ReadOrigin(world.store, "ns/db/2").value(), origin);
}

TEST(OriginTest, TheLineageSurvivesTheDeletionOfAFolderInBetween) {
  BackupWorld world;
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, ResumedOrigin()).ok());
  const FolderOrigin third{
      "ns/db/3", backup_contract::kOriginVolumes, {{"ns/db/2", InitialAt(60)}}};
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, third).ok());
  ASSERT_TRUE(snapshot::DeleteOrigin(world.store, "ns/db/2").ok());
  EXPECT_FALSE(snapshot::ReadOrigin(world.store, "ns/db/2").value().known());
  const FolderOrigin stored = snapshot::ReadOrigin(world.store, "ns/db/3").value();
  EXPECT_EQ(Compare(stored, InitialAt(70), OriginalAt(36)), Order::kContains);
  EXPECT_TRUE(Covers(stored.ancestors, OriginalAt(36)));
}

// A second store may have no object of the folder in between.
TEST(OriginTest, ARestoredClusterContainsWhatItsSourceHasInherited) {
  using backup_contract::ParsePosition;
  const FolderOrigin origin{"ns/db/3",
                            backup_contract::kOriginRestore,
                            {{"ns/db/2", ParsePosition("t1:100:120,initial@a:0:36;;120")}}};
  const backup_contract::Position own = ParsePosition("t2:200:230,t1:0:120;;230");
  EXPECT_EQ(Compare(origin, own, OriginalAt(36)), Order::kContains);
  EXPECT_EQ(Compare(origin, own, OriginalAt(37)), Order::kDiverged);
}

// The data has moved to ns2, was rebuilt there, and has moved back.
TEST(OriginTest, DistantAncestorsAreInheritedThroughPositionsThatDoNotNameThem) {
  using backup_contract::ParsePosition;
  BackupWorld world;
  const FolderOrigin rebuilt{
      "ns2/db/3",
      backup_contract::kOriginRestore,
      {{"ns2/db/2", ParsePosition("t1:100:120,initial@a:0:36;;120")}, {"ns/db/1", InitialAt(36)}}};
  ASSERT_TRUE(snapshot::StoreOrigin(world.store, rebuilt).ok());
  const FolderOrigin back{"ns/db/4",
                          backup_contract::kOriginRestore,
                          {{"ns2/db/3", ParsePosition("t2:200:230,t1:0:120;;230")}}};
  EXPECT_TRUE(
      Covers(snapshot::CompleteOrigin(world.store, back).value().ancestors, OriginalAt(36)));
}

TEST(OriginTest, ADamagedRecordOrOneOfAnotherFolderIsLeftOut) {
  for (const std::string& text : {std::string(), std::string("[1]"), std::string("{\"folder\": 7}"),
                                  FormatFolderOrigin(ResumedOrigin())}) {
    BackupWorld world;
    ASSERT_TRUE(world.store.Put("ns/db/9/origins/0123456789abcdef.json", text).ok());
    EXPECT_FALSE(snapshot::ReadOrigin(world.store, "ns/db/9").value().known()) << text;
  }
}

}  // namespace
}  // namespace quorate::backup
