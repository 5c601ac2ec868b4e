// The forks that the archiver finds after a recovery or an undo.
#include <gmock/gmock.h>

#include "tests/backup/engine/resolver_fixture.h"

namespace quorate::backup {
namespace {

using testing::HasSubstr;
using testing::Not;

TEST_F(ResolverTest, FindsTheForkOfARecoveryAndOfAnUndoInTheData) {
  const auto branch = [&](const BackupWorld::Step& step) {
    world_.clock.Advance(std::chrono::seconds(4));
    step();
    world_.Announce();
    world_.Write(5);
    Archive(1);
  };
  branch([&] { world_.cluster.Recover(6); });
  ExpectNewestIsRestored();
  branch([&] { world_.cluster.Undo(0); });
  ExpectNewestIsRestored();
  branch([&] {
    world_.cluster.Recover(12);
    world_.cluster.Compact(12);
  });
  EXPECT_THAT(Obstacle(),
              HasSubstr("BackupNotFound: the newest state, revision 18 of timeline t3"));
  EXPECT_THAT(world_.Restore({.newest = true}).message, HasSubstr("has abandoned"));
  EXPECT_EQ(world_.Restore({.newest = true}, base_).revision, 1);
}

TEST_F(ResolverTest, FindsTheForkOfARecoveryInAnyEarlierFolder) {
  world_.options.cluster_uid = "v";
  Archive(3);
  world_.options.cluster_uid = "w";
  world_.clock.Advance(std::chrono::seconds(4));
  world_.cluster.Recover(8);
  world_.Announce();
  Archive(2);
  ExpectNewestIsRestored("ns/db/w");
}

TEST_F(ResolverTest, MarksNoForkThatTwoEarlierFoldersHaveWithDifferentWrites) {
  ModelCluster outdated(world_.clock);
  ModelCluster original(world_.clock);
  outdated.Inherit(world_.cluster, 0, true, 0);
  Archive(3);
  original.Inherit(world_.cluster, 0, true, 0);
  world_.cluster.Inherit(outdated, 0, true, 0);
  world_.options.cluster_uid = "v";
  world_.Play({[] {},
               [&] {
                 world_.cluster.Write({{"other", "1"}});
               },
               [&] { world_.Write(5); }, [] {}});
  world_.cluster.Inherit(original, 0, true, 0);
  world_.options.cluster_uid = "w";
  world_.clock.Advance(std::chrono::seconds(4));
  world_.cluster.Recover(12);
  world_.Announce();
  Archive(0);
  for (const auto& [key, bytes] : world_.bucket.objects) EXPECT_THAT(key, Not(HasSubstr("/fork-")));
}

TEST_F(ResolverTest, OffersTheForkOfARecoveryIfTheNextSegmentIsDamaged) {
  world_.clock.Advance(std::chrono::seconds(4));
  world_.cluster.Recover(6);
  world_.Announce();
  Archive(2);
  world_.bucket.objects.lower_bound("ns/db/u/archive/c0-2/")->second = "junk";
  EXPECT_THAT(world_.Restore({.newest = true}).message, HasSubstr("is 6 of timeline t1"));
  const backup_contract::RestorePoint point = world_.Resolve().points.at(0);
  EXPECT_FALSE(point.abandoned);
  EXPECT_EQ(world_.RestorePoint(point).state, world_.cluster.current().StateAt(6));
}

}  // namespace
}  // namespace quorate::backup
