#include "backup/snapshot/catalog.h"

#include <gmock/gmock.h>

#include "backup/objectstore/directory_store.h"
#include "foundation/io/real_disk.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

using std::chrono::hours;

// The 21st of November 2026 begins.
constexpr std::chrono::system_clock::time_point kNow(std::chrono::seconds(1795219200));

class CatalogTest : public testing::Test {
 protected:
  void Add(const std::string& location, std::int64_t revision = 1,
           const std::string& created = "2026-11-21T00:00:00Z") {
    snapshot::Manifest manifest;
    manifest.created = created;
    manifest.revision = revision;
    ASSERT_TRUE(store_.Put(location + "/snapshot.db.zst", "x").ok());
    ASSERT_TRUE(store_.Put(location + "/manifest.json", snapshot::ToJson(manifest)).ok());
  }
  std::vector<std::string> Locations(const std::string& folder) {
    std::vector<std::string> locations;
    const auto entries = snapshot::List(store_, folder);
    for (const auto& entry : *entries) locations.push_back(entry.location);
    return locations;
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  objectstore::DirectoryStore store_{disk_, scratch_.path() + "/store"};
};

TEST_F(CatalogTest, ListsCompleteBackupsOldestFirst) {
  Add("b/u/20261121T000002Z-9");
  Add("a/u/20261121T000003Z-8");
  Add("a/u/20261121T000001Z-7");
  ASSERT_TRUE(store_.Put("a/u/20261121T000009Z-7/snapshot.db.zst", "unfinished").ok());
  EXPECT_EQ(Locations(""),
            (std::vector<std::string>{"a/u/20261121T000001Z-7", "b/u/20261121T000002Z-9",
                                      "a/u/20261121T000003Z-8"}));
  EXPECT_EQ(Locations("a").size(), 2U);
  EXPECT_TRUE(Locations("none").empty());
}

TEST_F(CatalogTest, LatestIsTheNewestThatCanBeRead) {
  Add("a/20261121T000001Z-7", 7);
  ASSERT_TRUE(store_.Put("a/20261121T000002Z-8/manifest.json", "{").ok());
  EXPECT_EQ(snapshot::Find(store_, "a/latest")->manifest.revision, 7);
  EXPECT_EQ(snapshot::Find(store_, "latest")->location, "a/20261121T000001Z-7");
  EXPECT_EQ(snapshot::Find(store_, "a/20261121T000002Z-8").error().code, Code::kDataLoss);
  EXPECT_EQ(snapshot::Find(store_, "b/latest").error().code, Code::kNotFound);
  EXPECT_THAT(snapshot::Find(store_, "b").error().message,
              testing::EndsWith("store/b: manifest.json is missing"));
}

TEST_F(CatalogTest, OfOneSecondTheHigherRevisionIsTheLater) {
  Add("a/20261121T000001Z-10-00000000", 10);
  Add("a/20261121T000001Z-9-ffffffff", 9);
  EXPECT_EQ(snapshot::Find(store_, "a/latest")->manifest.revision, 10);
}

// One backup was made while a clock was three months ahead. Until then, "latest" was that one.
TEST_F(CatalogTest, ABackupThatIsDatedAheadIsTheNewestOnlyByItsRevision) {
  Add("c/u/20270221T000000Z-5", 5, "2027-02-21T00:00:00Z");
  Add("c/u/20261119T000000Z-7", 7, "2026-11-19T00:00:00Z");
  Add("c/u/20261120T000000Z-8", 8, "2026-11-20T00:00:00Z");
  const auto latest = snapshot::Find(store_, "c/latest", kNow);
  EXPECT_EQ(latest->manifest.revision, 8);
  EXPECT_EQ(latest->doubt,
            "latest is c/u/20261120T000000Z-8 (revision 8 of 2026-11-20T00:00:00Z); backup "
            "c/u/20270221T000000Z-5 (revision 5 of 2027-02-21T00:00:00Z) was skipped, because its "
            "time is ahead of this machine's clock");
  EXPECT_EQ(snapshot::Newest(store_, "c/u", "", kNow).value()->manifest.revision, 8);
  Add("c/u/20270222T000000Z-9", 9, "2027-02-22T00:00:00Z");
  EXPECT_EQ(snapshot::Find(store_, "c/latest", kNow)->manifest.revision, 9);
  EXPECT_THAT(snapshot::Find(store_, "c/latest", kNow)->doubt,
              testing::EndsWith("this machine's clock"));
  EXPECT_EQ(snapshot::Newest(store_, "c/u", "", kNow).value()->manifest.revision, 9);
}

// This machine's clock is far behind, as after a reset.
TEST_F(CatalogTest, IfAllAreDatedAheadTheTimeDecides) {
  const std::chrono::system_clock::time_point reset{};
  Add("c/u/20261119T000000Z-7", 7, "2026-11-19T00:00:00Z");
  Add("c/u/20261120T000000Z-6", 6, "2026-11-20T00:00:00Z");
  EXPECT_EQ(snapshot::Find(store_, "latest", reset)->manifest.revision, 6);
  EXPECT_EQ(snapshot::Newest(store_, "c/u", "", reset).value()->manifest.revision, 6);
}

TEST_F(CatalogTest, LatestSaysWhenAnotherBackupCouldBeMeant) {
  Add("c/u/20261119T000000Z-7", 7, "2026-11-19T00:00:00Z");
  EXPECT_EQ(snapshot::Find(store_, "latest", kNow)->doubt, "");
  Add("c/u/20261120T000000Z-6", 6, "2026-11-20T00:00:00Z");
  const auto latest = snapshot::Find(store_, "latest", kNow);
  EXPECT_EQ(latest->manifest.revision, 6);
  EXPECT_THAT(latest->doubt, testing::HasSubstr("backup c/u/20261119T000000Z-7 (revision 7 of "
                                                "2026-11-19T00:00:00Z) is older and has a higher"));
  Add("d/u/20261118T000000Z-1", 1, "2026-11-18T00:00:00Z");
  EXPECT_THAT(snapshot::Find(store_, "latest", kNow)->doubt,
              testing::EndsWith("; there are other clusters too, such as d/u"));
}

// "latest" restored the mistake for which the cluster had returned to an earlier backup.
TEST_F(CatalogTest, LatestSaysThatItsStateWasGivenUp) {
  Add("c/u/20261119T000000Z-7", 7, "2026-11-19T00:00:00Z");
  snapshot::Manifest manifest;
  manifest.created = "2026-11-20T00:00:00Z";
  manifest.revision = 9;
  manifest.returns_to = "c/u/20261119T000000Z-7";
  ASSERT_TRUE(store_.Put("c/u/20261120T000000Z-9/manifest.json", snapshot::ToJson(manifest)).ok());
  EXPECT_THAT(snapshot::Find(store_, "latest", kNow)->doubt,
              testing::EndsWith(
                  "To get the restored state instead, run: backup restore c/u/20261119T000000Z-7"));
  Add("c/u/20261120T010000Z-10", 10, "2026-11-20T01:00:00Z");
  EXPECT_EQ(snapshot::Find(store_, "latest", kNow)->doubt, "");
}

TEST_F(CatalogTest, DeletesABackupAndNothingElse) {
  Add("a/20261121T000001Z-7");
  Add("a/20261121T000001Z-71");
  ASSERT_TRUE(snapshot::Delete(store_, "a/20261121T000001Z-7").ok());
  EXPECT_EQ(Locations(""), (std::vector<std::string>{"a/20261121T000001Z-71"}));
  EXPECT_TRUE(snapshot::Delete(store_, "a/20261121T000001Z-7").ok());
  ASSERT_TRUE(store_.Put("a/20261121T000001Z-71/mine.txt", "x").ok());
  EXPECT_EQ(snapshot::Delete(store_, "a/20261121T000001Z-71").error().code,
            Code::kFailedPrecondition);
  EXPECT_EQ(snapshot::Delete(store_, "a").error().code, Code::kFailedPrecondition);
  EXPECT_EQ(Locations("").size(), 1U);
}

snapshot::Entry EntryAt(const std::string& name, const std::string& created,
                        const std::string& problem = "") {
  snapshot::Entry entry{"f/" + name, {}, problem};
  entry.manifest.created = created;
  return entry;
}

TEST(ExpiredTest, KeepsWhatAnyRuleKeepsAndAlwaysTheNewestGoodOne) {
  const std::vector<snapshot::Entry> entries = {EntryAt("1", "2026-11-01T00:00:00Z"),
                                                EntryAt("2", "2026-11-10T00:00:00Z"),
                                                EntryAt("3", "2026-11-20T00:00:00Z")};
  EXPECT_TRUE(snapshot::Expired(entries, {}, kNow).empty());
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 2, .max_age = {}}, kNow),
            (std::vector<std::string>{"f/1"}));
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 1, .max_age = hours(24 * 15)}, kNow),
            (std::vector<std::string>{"f/1"}));
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 0, .max_age = hours(1)}, kNow),
            (std::vector<std::string>{"f/1", "f/2"}));
}

TEST(ExpiredTest, AnUnreadableManifestNeitherGoesNorCounts) {
  const std::vector<snapshot::Entry> entries = {EntryAt("1", "2026-11-01T00:00:00Z"),
                                                EntryAt("2", "", "manifest.json cannot be read")};
  EXPECT_TRUE(snapshot::Expired(entries, {.keep_last = 1, .max_age = {}}, kNow).empty());
}

// `retain prod --keep-last=1` counted everything below prod as one cluster: it deleted all backups
// of one cluster and kept one of another.
TEST(ExpiredTest, EachClusterBelowTheFolderKeepsItsOwn) {
  const auto at = [](const std::string& location, int day) {
    snapshot::Entry entry = EntryAt("", "2026-11-1" + std::to_string(day) + "T00:00:00Z");
    entry.location = location;
    return entry;
  };
  const std::vector<snapshot::Entry> entries = {
      at("prod/orders/u1/1", 1), at("prod/orders/u1/2", 2), at("prod/orders/u2/3", 3),
      at("prod/users/u3/4", 4), at("prod/users/u3/5", 5)};
  const std::vector<std::string> older = {"prod/orders/u1/1", "prod/users/u3/4"};
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 1, .max_age = {}}, kNow), older);
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 0, .max_age = hours(1)}, kNow), older);
}

// DatedTest: the backups of one cluster, where a clock or the cluster itself went back.
class DatedTest : public testing::Test {
 protected:
  // day: of November 2026; the 21st begins now.
  void Add(const std::string& name, int day, std::int64_t revision, const std::string& id = "a") {
    entries_.push_back(EntryAt(name, "2026-11-" + std::to_string(day) + "T00:00:00Z"));
    entries_.back().manifest.revision = revision;
    entries_.back().manifest.cluster_id = id;
    entries_.back().manifest.cluster_uid = "u";
  }
  std::vector<std::string> KeepLast(std::size_t count) const {
    return snapshot::Expired(entries_, {.keep_last = count, .max_age = {}}, kNow);
  }

  std::vector<snapshot::Entry> entries_;
};

// `retain --keep-last=1` deleted all that were made after the clock was right again.
TEST_F(DatedTest, ABackupThatIsDatedAheadDoesNotPushOutNewerOnes) {
  Add("ahead", 30, 5);
  Add("1", 18, 6);
  Add("2", 19, 7);
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1"}));
  entries_[0].manifest.created = "2026-11-20T00:00:00Z";  // by now, time has caught up
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1"}));
}

TEST_F(DatedTest, AClusterThatHasGoneBackKeepsItsHighestRevisionUntilItIsReachedAgain) {
  Add("1", 16, 8);
  Add("highest", 17, 9);
  Add("2", 18, 5);
  Add("3", 19, 6);
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1", "f/2"}));
  Add("4", 20, 9);
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1", "f/highest", "f/2", "f/3"}));
}

// Only times tell the order of two cluster ids, and one clock may have been wrong.
TEST_F(DatedTest, TheLastBackupBeforeARestoreInPlaceStaysUntilTheNextRestore) {
  Add("1", 16, 8, "a");
  Add("2", 17, 9, "a");
  Add("3", 18, 2, "b");
  Add("4", 19, 3, "b");
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1", "f/3"}));
  Add("5", 20, 1, "c");
  EXPECT_EQ(KeepLast(1), (std::vector<std::string>{"f/1", "f/2", "f/3"}));
}

// Somebody has collected them there by hand.
TEST(ExpiredTest, ClustersInOneFolderAreToldApartByTheirManifests) {
  std::vector<snapshot::Entry> entries = {EntryAt("1", "2026-11-01T00:00:00Z"),
                                          EntryAt("2", "2026-11-02T00:00:00Z"),
                                          EntryAt("3", "2026-11-03T00:00:00Z")};
  entries[0].manifest.cluster_name = "orders";
  EXPECT_EQ(snapshot::Expired(entries, {.keep_last = 1, .max_age = {}}, kNow),
            (std::vector<std::string>{"f/2"}));
}

}  // namespace
}  // namespace quorate::backup
