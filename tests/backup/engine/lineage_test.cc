// Several clusters with one name and one bucket: rebuilds, rehearsals, adoptions and moves.
//
// QUORATE_HISTORIES and QUORATE_SEED are as in histories_test.cc.
#include <gmock/gmock.h>

#include <deque>
#include <set>

#include "backup/snapshot/earlier_cluster.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/sim/prng.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

// Relative: one cluster with its own clock, and what the model knows about it.
struct Relative {
  BackupWorld world;
  std::string last_backup;
  bool runs = true;
  bool has_volumes = true;
  bool is_superseded = false;
  bool is_idle_copy = false;
  std::vector<Relative*> replaces;  // those that had stopped when it was restored

  std::string folder() const { return archive::ClusterFolder(world.options, ""); }
  std::int64_t revision() const { return world.cluster.current().revision(); }
  KeyState state() const { return world.cluster.current().StateAt(revision()); }
};

class ClusterFamily {
 public:
  explicit ClusterFamily(bool archives = true, bool has_positions = true)
      : archives_(archives), has_positions_(has_positions) {
    Relative& first = Add();
    first.world.Write(2);
    first.last_backup = first.world.Backup();
    Write(first);
  }

  // A minute passes, in which each running cluster stores what it has.
  void Pass() {
    constexpr std::chrono::minutes kRound{1};
    for (Relative& one : all) {
      const auto end = one.world.Now() + kRound;
      if (one.runs && archives_) one.world.Play({[] {}, [] {}});
      one.world.clock.Advance(std::chrono::seconds(2));
      if (one.runs && !archives_) one.last_backup = one.world.Backup();
      one.world.clock.Advance(end - one.world.Now());
      for (const auto& [key, bytes] : one.world.bucket.objects) shared.bucket.objects[key] = bytes;
    }
    shared.clock.Advance(kRound);
  }
  void Write(Relative& one) {
    for (int i = 0; i < 2; ++i)
      one.world.cluster.Write({{one.folder(), std::to_string(one.revision())}});
    one.is_idle_copy = false;
    Pass();
  }
  void Backup(Relative& one) {
    one.last_backup = one.world.Backup();
    Pass();
  }
  // To the parent's newest state, or only to its last backup.
  Relative& Restore(Relative& parent, bool newest = true, const std::string& ns = "ns",
                    std::chrono::hours clock_ahead = {}) {
    Relative& child = Add();
    child.world.options.name_space = ns;
    child.world.clock.Advance(clock_ahead);
    child.world.cluster.Inherit(parent.world.cluster, parent.world.cluster.eras().size() - 1, false,
                                all.size());
    child.last_backup = parent.last_backup;
    for (Relative& one : all) {
      if (!one.runs) child.replaces.push_back(&one);
    }
    RestoreInPlace(child, newest);
    child.is_idle_copy = parent.runs;
    return child;
  }
  void RestoreInPlace(Relative& one, bool newest) {
    ModelCluster& cluster = one.world.cluster;
    for (const Relative& other : all) {
      cluster.start_revision_min = std::max(
          cluster.start_revision_min, other.revision() + backup_contract::kRestoreRevisionMargin);
    }
    const std::int64_t earlier =
        std::max(snapshot::RevisionInName(one.last_backup), cluster.current().compacted);
    cluster.Restore(cluster.eras().size() - 1, newest ? one.revision() : earlier, one.last_backup);
    one.world.Announce();
    one.is_idle_copy = false;
    Pass();
  }
  // With `replaced`, takes the volumes that the cluster's last restore has left behind.
  Relative& Adopt(Relative& old, bool replaced = false, bool with_timelines = true) {
    Relative& next = Add();
    next.world.cluster.Inherit(
        old.world.cluster, old.world.cluster.eras().size() - (replaced ? 2 : 1), true, all.size());
    if (with_timelines) next.world.Announce();
    next.is_idle_copy = old.is_idle_copy;
    old.runs = old.has_volumes = false;
    old.is_superseded = !replaced;
    next.last_backup = old.last_backup;
    if (archives_ && adopts_without_backup) {
      Pass();
    } else {
      Backup(next);
    }
    return next;
  }

  restore::Resolved Resolve(const archive::QueryOptions& query = {}) {
    return restore::Resolve(shared.store, "ns/db", {}, {{shared.keys_disk, "", true}, query})
        .value();
  }
  // One cluster is restored unasked. Several are each offered, with all of their writes.
  void ExpectNewest(const std::vector<const Relative*>& expected) {
    const backup_contract::Resolution found =
        backup_contract::ParseResolution(FormatResolution(Resolve().resolution)).value();
    SCOPED_TRACE(FormatResolution(found));
    const Outcome newest = shared.Restore({.newest = true}, "ns/db");
    ASSERT_EQ(newest.reason, expected.size() == 1 ? "" : "AmbiguousSource") << newest.message;
    if (expected.size() == 1) {
      EXPECT_EQ(newest.revision, expected[0]->revision());
      EXPECT_EQ(newest.state, expected[0]->state());
      return;
    }
    EXPECT_EQ(
        std::ranges::count_if(found.points, [](const auto& point) { return !point.side.empty(); }),
        std::ssize(expected));
    std::set<std::string> offered;
    for (std::size_t i = 0; i < expected.size(); ++i) {
      const backup_contract::RestorePoint& point = found.points.at(i);
      const auto side = std::ranges::find(expected, point.side, &Relative::folder);
      ASSERT_NE(side, expected.end()) << point.side;
      EXPECT_TRUE(offered.insert(point.side).second);
      EXPECT_TRUE(i == 0 || *side != &all.front()) << "the original comes first";
      EXPECT_FALSE(point.abandoned);
      for (const Outcome& outcome :
           {shared.RestorePoint(point), shared.Restore({.newest = true}, point.side)})
        EXPECT_EQ(outcome.state, (*side)->state()) << outcome.message;
    }
  }
  // Its own folder leads to every revision of its timeline, whichever UID has archived it.
  void ExpectHistory(const Relative& one) {
    const Era& era = one.world.cluster.current();
    const std::int64_t first = std::max<std::int64_t>(era.compacted, 3);  // of the first backup
    for (std::int64_t revision = first; archives_ && revision <= era.revision(); ++revision) {
      const Outcome outcome = shared.Restore({revision, {}, era.timeline}, one.folder());
      EXPECT_EQ(outcome.state, era.StateAt(revision)) << outcome.message;
    }
  }
  std::vector<const Relative*> NewestOfModel() const {
    std::set<const Relative*> replaced;
    for (const Relative& one : all) {
      if (!one.is_idle_copy) replaced.insert(one.replaces.begin(), one.replaces.end());
    }
    std::vector<const Relative*> newest;
    for (const Relative& one : all) {
      if (!one.is_superseded && !one.is_idle_copy && !replaced.contains(&one))
        newest.push_back(&one);
    }
    return newest;
  }

  std::deque<Relative> all;
  bool adopts_without_backup = false;
  BackupWorld shared;  // has the objects of all

 private:
  Relative& Add() {
    Relative& one = all.emplace_back();
    one.world.options.cluster_uid = "u" + std::to_string(all.size() * 3 % 7);  // in no order
    one.world.cluster.records_cluster_ids = has_positions_;
    one.world.tool = has_positions_ ? "quoratectl 0.6.0" : "quoratectl 0.5.0";
    one.world.clock.Advance(shared.Now() - one.world.Now());
    return one;
  }

  const bool archives_;
  const bool has_positions_;  // false: the data is of release 0.5
};

class LineageTest : public testing::Test {
 protected:
  ClusterFamily family_;
  Relative& production_ = family_.all.front();
};

TEST_F(LineageTest, AnIdleRehearsalThatOutlivesProductionIsNotTheNewestState) {
  Relative& rehearsal = family_.Restore(production_);
  family_.Write(production_);
  production_.runs = false;
  const snapshot::ArchiveTime lost = family_.shared.Now();
  family_.Backup(rehearsal);
  family_.ExpectNewest({&production_});
  EXPECT_TRUE(family_.Resolve().resolution.points.at(1).abandoned);
  EXPECT_EQ(family_.shared.Restore({.time = lost}, "ns/db").reason, "BackupNotFound");
  EXPECT_EQ(family_.shared.Restore({}, "ns/db/latest").reason, "AmbiguousSource");
}

TEST_F(LineageTest, IfBothSidesWentOnTheUserChoosesOnce) {
  Relative& rehearsal = family_.Restore(production_);
  family_.Write(production_);
  production_.runs = false;
  family_.Write(rehearsal);
  family_.ExpectNewest({&production_, &rehearsal});
  EXPECT_FALSE(
      family_.Resolve({.uids = {production_.world.options.cluster_uid}}).resolution.obstacle);
  rehearsal.runs = false;
  family_.ExpectNewest({&family_.Restore(production_)});
}

TEST_F(LineageTest, WhatASideHasAbandonedStaysSoAlthoughItsCopyHasIt) {
  family_.RestoreInPlace(production_, true);
  family_.Write(production_);
  family_.RestoreInPlace(production_, true);
  family_.Write(family_.Restore(production_));
  production_.world.cluster.Undo(0);
  production_.world.Announce();
  family_.Write(production_);
  const archive::NewestStates newest = archive::ResolveNewest(
      archive::ReadCatalog(family_.shared.store, "ns/db", {}).value(), family_.shared.Now());
  ASSERT_EQ(newest.sides.size(), 2U);
  const auto end = std::ranges::find(
      newest.ends, "t1", [](const archive::RangeEnd& one) { return one.range.timeline; });
  ASSERT_NE(end, newest.ends.end());
  EXPECT_TRUE(end->abandoned());
}

TEST_F(LineageTest, RevisionsShowThatAParentWentOnIfTheClockOfItsCopyIsAhead) {
  Relative& rehearsal = family_.Restore(production_, true, "ns", std::chrono::hours(5));
  family_.Write(production_);
  family_.ExpectNewest({&production_});
  family_.Write(rehearsal);
  family_.ExpectNewest({&production_, &rehearsal});
}

TEST_F(LineageTest, ARebuildIsNewerThanAParentWhoseClockWasAhead) {
  production_.world.clock.Advance(std::chrono::hours(48));
  family_.Write(production_);
  production_.runs = false;
  Relative& rebuilt = family_.Restore(production_);
  family_.Write(rebuilt);
  const restore::Resolved resolved = family_.Resolve({.now = family_.shared.Now()});
  EXPECT_EQ(resolved.folder, rebuilt.folder());
  EXPECT_FALSE(resolved.resolution.obstacle);
}

TEST_F(LineageTest, VolumesThatARestoreHadReplacedDoNotBecomeTheNewestState) {
  for (int restores = 1; restores <= 2; ++restores) {
    ClusterFamily family;
    Relative& old = family.all.front();
    for (int i = 0; i < restores; ++i) {
      family.RestoreInPlace(old, false);
      family.Backup(old);
      family.Write(old);
    }
    const Relative& adopted = family.Adopt(old, true);
    family.ExpectNewest({&old, &adopted});
    const auto backup = snapshot::Find(family.shared.store, adopted.last_backup);
    EXPECT_TRUE(snapshot::FindEarlierCluster(family.shared.store, backup->manifest).value());
  }
}

TEST_F(LineageTest, AMovedClusterGetsItsOwnDataUnlessTheOldOneHasWritesThatItLacks) {
  Relative& moved = family_.Restore(production_, true, "new");
  family_.Write(moved);
  const auto restored = [&](const std::string& folder, const std::string& name) {
    const auto plan =
        archive::PlanRestore(family_.shared.store, folder, {.newest = true}, {.new_cluster = name});
    return plan.ok() ? plan->folder : std::string(plan.error().reason);
  };
  EXPECT_EQ(restored("ns/db", "new/db"), moved.folder());
  EXPECT_EQ(restored("ns/db", "other/db"), production_.folder());
  EXPECT_EQ(restored(production_.folder(), "new/db"), production_.folder());
  family_.Write(production_);
  EXPECT_EQ(restored("ns/db", "new/db"), "AmbiguousSource");
  EXPECT_EQ(family_.Resolve({.new_cluster = "new/db"}).resolution.points.at(1).side,
            moved.folder());
}

TEST_F(LineageTest, TheAnswerSaysWhetherTheSourceIsStillBeingArchived) {
  EXPECT_NE(family_.Resolve({.now = family_.shared.Now()}).resolution.archived_at, "");
  EXPECT_EQ(family_.Resolve({.now = family_.shared.Now() + std::chrono::minutes(3)})
                .resolution.archived_at,
            "");
}

TEST_F(LineageTest, OnlyASilentArchiveShowsThatAClusterHasStopped) {
  const auto has_stopped = [](ClusterFamily& family, int minutes) {
    return family.Resolve({.now = family.shared.Now() + std::chrono::minutes(minutes)})
        .resolution.has_stopped;
  };
  EXPECT_FALSE(has_stopped(family_, 0));
  EXPECT_TRUE(has_stopped(family_, 3));
  production_.world.archiver_off = true;
  for (int i = 0; i < 3; ++i) family_.Backup(production_);
  EXPECT_FALSE(has_stopped(family_, 60));
  ClusterFamily without_archive(false);
  EXPECT_FALSE(has_stopped(without_archive, 60));
}

// The adopted copy was taken for a restore by release 0.2, and superseded the original.
TEST_F(LineageTest, AnAdoptionDoesNotHideThatACopyHasDiverged) {
  for (const bool has_positions : {false, true}) {
    ClusterFamily family(true, has_positions);
    Relative& original = family.all.front();
    Relative& copy = family.Restore(original);
    family.Backup(copy);
    family.Write(copy);
    family.Write(original);
    original.runs = false;
    family.ExpectNewest({&original, &family.Adopt(copy, false, has_positions)});
    EXPECT_TRUE(!has_positions || family.Resolve().original == original.folder());
  }
}

TEST_F(LineageTest, OnlyDataOfEarlierReleasesIsTakenForAnUnrecordedRestore) {
  for (const bool has_positions : {false, true}) {
    ClusterFamily family(false, has_positions);
    family.all.front().runs = false;
    Relative& gone = family.Restore(family.all.front());
    family.Adopt(gone, false, false);
    for (const auto& [key, bytes] : gone.world.bucket.objects)
      family.shared.bucket.objects.erase(key);
    EXPECT_EQ(family.Resolve().resolution.obstacle.has_value(), has_positions);
  }
}

TEST_F(LineageTest, AMoveAfterATrialAndAMoveBackHaveOneNewestState) {
  for (const std::string ns : {"new", "ns"}) {
    ClusterFamily family;
    Relative& source = family.all.front();
    const auto expect_newest = [&](const Relative& one) {
      for (const auto& [from, to] : {std::pair<std::string, std::string>("ns", ns), {ns, "ns"}}) {
        const auto plan = archive::PlanRestore(family.shared.store, from + "/db", {.newest = true},
                                               {.new_cluster = to + "/db"});
        EXPECT_EQ(plan.ok() ? plan->folder : plan.error().message, one.folder());
      }
    };
    Relative& trial = family.Restore(source, true, ns);
    family.Write(trial);
    family.Write(source);
    trial.runs = source.runs = false;
    Relative& moved = family.Restore(source, true, ns);
    family.Write(moved);
    family.Backup(moved);
    expect_newest(moved);
    moved.runs = false;
    Relative& back = family.Restore(moved);
    family.Write(back);
    expect_newest(back);
  }
}

TEST_F(LineageTest, AHandoverUnderTheSameNameIsNoForkAlthoughTheArchiverRanOn) {
  Relative& moved = family_.Restore(production_);
  family_.Write(moved);
  family_.ExpectNewest({&production_, &moved});
  const std::int64_t last = production_.revision();
  const snapshot::StoredClosing record{
      production_.folder(),
      {"c0", "initial", last, snapshot::ToText(family_.shared.Now()), "move-1"},
      backup_contract::MakePosition({}, "initial", "c0", last)};
  ASSERT_TRUE(snapshot::StoreClosing(family_.shared.store, record).ok());
  family_.ExpectNewest({&moved});
  family_.Write(production_);
  family_.ExpectNewest({&production_, &moved});
}

// The restore reads the source's store, so it does not start above the trial's revisions.
TEST_F(LineageTest, AMoveIntoASecondStoreReplacesTheTrialThere) {
  Relative& trial = family_.Restore(production_);
  family_.Backup(trial);
  family_.Write(trial);
  family_.Write(production_);
  trial.runs = production_.runs = false;
  trial.world.cluster.Undo(0);
  Relative& moved = family_.Restore(production_);
  family_.Backup(moved);
  for (const auto& [key, bytes] : production_.world.bucket.objects)
    family_.shared.bucket.objects.erase(key);
  family_.ExpectNewest({&moved});
  EXPECT_EQ(family_.Resolve().resolution.newest.spans.at(1).timeline, "initial@c0");
}

TEST_F(LineageTest, ACopyHasTheHistoryOfItsSourceOnlyUpToTheFork) {
  const snapshot::ArchiveTime before = family_.shared.Now();
  family_.Write(production_);
  const KeyState state = production_.state();
  family_.Write(production_);
  Relative& copy = family_.Restore(production_, true, "new");
  copy.runs = false;
  family_.Write(production_);
  const snapshot::ArchiveTime after = family_.shared.Now();
  family_.Pass();
  for (const std::string& path : {copy.folder(), std::string("new/db")}) {
    const Outcome earlier = family_.shared.Restore({.time = before}, path);
    EXPECT_EQ(earlier.state, state) << earlier.message;
    EXPECT_EQ(family_.shared.Restore({.time = after}, path).reason, "BackupNotFound");
    EXPECT_EQ(family_.shared.Restore({production_.revision(), {}, "initial"}, path).reason,
              "BackupNotFound");
  }
}

TEST_F(LineageTest, ACopyThatWasRecreatedTwiceWithoutABackupIsRestorable) {
  family_.adopts_without_backup = true;
  Relative& second = family_.Adopt(family_.Restore(production_));
  family_.Write(second);
  family_.Write(production_);
  family_.ExpectNewest({&production_, &family_.Adopt(second)});
}

// Returns what has happened.
std::string PlayFamilyEvent(ClusterFamily& family, Relative& one, sim::Prng& random) {
  const bool has_room = family.all.size() < backup_contract::kRestorePointsMax && one.has_volumes;
  const std::uint64_t draw = random.Below(10);
  if (has_room && (draw < 2 || !one.runs))
    return "is restored into " + family.Restore(one, random.Chance(600)).folder();
  if (!one.runs) return "stays down";
  if (has_room && draw == 2) return "is adopted by " + family.Adopt(one).folder();
  if (draw < 6) {
    family.Write(one);
    return "writes";
  }
  if (draw == 6) {
    family.Backup(one);
    return "is backed up";
  }
  if (draw == 7) {
    family.RestoreInPlace(one, random.Chance(300));
    return "is restored in place";
  }
  one.runs = false;
  return "stops";
}

TEST(BackupHistoriesTest, TheNewestStateOfSeveralClustersFollowsTheirLineage) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t histories = test::EnvNumber("QUORATE_HISTORIES", 200);
  for (std::uint64_t seed = first; seed < first + histories; ++seed) {
    sim::Prng random(seed);
    ClusterFamily family(random.Chance(700), seed % 3 != 0);
    family.adopts_without_backup = seed % 2 == 0;
    std::string log;
    for (std::uint64_t left = 2 + random.Below(16); left > 0; --left) {
      Relative& one = family.all[random.Below(family.all.size())];
      log += one.folder() + " " + PlayFamilyEvent(family, one, random) + "\n";
    }
    family.ExpectNewest(family.NewestOfModel());
    family.ExpectHistory(family.all.back());
    ASSERT_FALSE(HasFailure()) << log << "replay: QUORATE_SEED=" << seed
                               << " QUORATE_HISTORIES=1 backup_histories_test";
  }
}

}  // namespace
}  // namespace quorate::backup
