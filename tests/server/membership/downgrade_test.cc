#include "server/membership/downgrade.h"

#include <gtest/gtest.h>

#include "server/storage/memory_backend.h"

namespace quorate::server::membership {
namespace {

std::string Target(std::string_view text) {
  const auto target = ParseDowngradeTarget(text);
  return target ? target->ToString() : "refused";
}

TEST(DowngradeTest, ATargetIsReadAsEtcdReadsIt) {
  EXPECT_EQ(Target("3.5"), "3.5.0");
  EXPECT_EQ(Target("3.5.21"), "3.5.0");
  EXPECT_EQ(Target("3.5.0-rc.1+build"), "3.5.0");
  for (const char* text :
       {"", "3", "v3.5", "3.5.0.1", "3.5 ", "3.5-rc", "3.5.0-a_b", "3.5.0+a+b"}) {
    EXPECT_EQ(Target(text), "refused") << text;
  }
}

TEST(DowngradeTest, TheStoreHasEtcdsRowAndKnowsTheDowngradeAfterARestart) {
  storage::MemoryBackend store(std::make_shared<storage::MemoryStorage>());
  storage::Batch batch;
  Cluster cluster(ClusterId{1}, 1);
  const auto after_restart = [&] {
    EXPECT_TRUE(store.Commit(batch, {}).ok());
    batch.Clear();
    Cluster again(ClusterId{1}, 1);
    EXPECT_TRUE(again.Load(store).ok());
    return again.roster()->downgrade_target;
  };
  std::string row;
  cluster.SetDowngrade(Version{3, 5, 0}, batch);
  EXPECT_EQ(cluster.roster()->downgrade_target, (Version{3, 5, 0}));
  EXPECT_EQ(after_restart(), (Version{3, 5, 0}));
  ASSERT_TRUE(*store.Get(storage::Family::kMember, storage::kDowngrade, &row));
  EXPECT_EQ(row, R"({"target-version":"3.5.0","enabled":true})");
  cluster.SetDowngrade(std::nullopt, batch);
  EXPECT_EQ(after_restart(), std::nullopt);
  ASSERT_TRUE(*store.Get(storage::Family::kMember, storage::kDowngrade, &row));
  EXPECT_EQ(row, R"({"target-version":"","enabled":false})");
}

TEST(DowngradeTest, ADamagedRowIsNotADowngrade) {
  for (const char* row : {"", "{}", "[]", R"({"target-version":3,"enabled":true})",
                          R"({"target-version":"3.5.0","enabled":1})"}) {
    EXPECT_EQ(ParseDowngradeRow(row), std::nullopt) << row;
  }
}

class NextClusterVersionTest : public testing::Test {
 protected:
  // lowest: the lowest version that a member announces.
  std::string Next(std::optional<Version> lowest) const {
    const auto next = NextClusterVersion(roster_, lowest);
    return next ? next->ToString() : "stays";
  }
  Roster roster_;
};

TEST_F(NextClusterVersionTest, IsRaisedToWhatAllMembersHaveAndNeverLoweredByItself) {
  EXPECT_EQ(Next(std::nullopt), "3.0.0");
  EXPECT_EQ(Next(Version{3, 5, 9}), "3.5.0");
  roster_.version = Version{3, 5, 0};
  EXPECT_EQ(Next(std::nullopt), "stays");
  EXPECT_EQ(Next(Version{3, 5, 9}), "stays");
  EXPECT_EQ(Next(Version{3, 6, 1}), "3.6.0");
  EXPECT_EQ(Next(Version{3, 4, 1}), "stays");
}

TEST_F(NextClusterVersionTest, IsLoweredToTheTargetOfADowngradeAndStaysThere) {
  roster_.version = Version{3, 6, 0};
  roster_.downgrade_target = Version{3, 5, 0};
  EXPECT_EQ(Next(std::nullopt), "stays");
  EXPECT_EQ(Next(Version{3, 7, 0}), "stays");
  EXPECT_EQ(Next(Version{3, 5, 9}), "stays");
  EXPECT_EQ(Next(Version{3, 6, 14}), "3.5.0");
  roster_.version = Version{3, 5, 0};
  EXPECT_EQ(Next(Version{3, 6, 14}), "stays");
}

constexpr Version kOlder = kEtcdVersion.OneMinorLower();

TEST(IsDowngradedTest, OnceAllEtcdMembersRunTheTargetVersion) {
  const MemberVersion ours{kEtcdVersion, true};
  const MemberVersion newer{kEtcdVersion, false};
  const MemberVersion older{{kOlder.major, kOlder.minor, 9}, false};
  Roster roster;
  roster.version = kOlder;
  EXPECT_FALSE(IsDowngraded(roster, {ours, older})) << "no downgrade is under way";
  roster.downgrade_target = kOlder;
  EXPECT_FALSE(IsDowngraded(roster, {ours, older, newer}));
  EXPECT_FALSE(IsDowngraded(roster, {ours})) << "nobody runs the target";
  EXPECT_TRUE(IsDowngraded(roster, {ours, older, older}));
  roster.version = kEtcdVersion.Minor();
  EXPECT_FALSE(IsDowngraded(roster, {ours, older})) << "the cluster version is still to be lowered";
}

// A member that announced 3.6 in a cluster at 3.7 kept etcd's leader from downgrading it to 3.6.
TEST(AnnouncedVersionTest, IsNeverBelowTheClusterVersion) {
  Roster roster;
  EXPECT_EQ(AnnouncedVersion(roster), kEtcdVersion);
  roster.version = kOlder;
  EXPECT_EQ(AnnouncedVersion(roster), kEtcdVersion);
  roster.version = kEtcdVersion.Minor();
  EXPECT_EQ(AnnouncedVersion(roster), kEtcdVersion);
  roster.version = Version{kEtcdVersion.major, kEtcdVersion.minor + 1, 0};
  EXPECT_EQ(AnnouncedVersion(roster), *roster.version);
}

}  // namespace
}  // namespace quorate::server::membership
