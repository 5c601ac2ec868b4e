// The newest state of a store, across forks, damage and re-created clusters.
#include <gmock/gmock.h>

#include "backup/archive/cluster_manifests.h"
#include "backup/restore/deleted_accounts.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/object_names.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/backup/engine/resolver_fixture.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST_F(ResolverTest, ANewTimelineIsRestorableFromItsFirstWriteWithoutABaseBackup) {
  world_.Backup();  // the safety backup
  RestoreTo(6);
  const std::int64_t first = world_.Write(1);
  world_.Write(2);
  Archive(2);
  ExpectNewestIsRestored();
  EXPECT_EQ(world_.Restore({.revision = first}).state, world_.cluster.current().StateAt(first));
  EXPECT_EQ(world_.Restore({.newest = true}, base_).revision, first + 4);
  EXPECT_TRUE(world_.Resolve().points.at(1).abandoned);
  EXPECT_FALSE(world_.Resolve({.revision = 6}).points.at(0).abandoned);
  EXPECT_TRUE(world_.Resolve({.revision = 7}).points.at(0).abandoned);
  EXPECT_EQ(world_.progress.needs_base_backup, true);
  EXPECT_THAT(Command({"verify", "latest"}), HasSubstr("has since moved to timeline t1"));
}

TEST_F(ResolverTest, AForkIsRestorableBeforeTheStoreHasItsRecordOrASegment) {
  RestoreTo(6);
  variables_[backup_contract::kTimelinesVariable] = FormatTimelines(world_.announced);
  EXPECT_THAT(Command({"resolve", "ns/db"}),
              testing::ContainsRegex(R"(\[\{"abandoned":false,"location":")" + base_ +
                                     R"(","position":"[^"]*","revision":6,)"));
  ASSERT_TRUE(snapshot::RecordTimelines(world_.store, BackupWorld::kFolder, world_.announced).ok());
  ExpectNewestIsRestored();
}

TEST_F(ResolverTest, AForkMayBeAtAChangeThatOnlyTheSnapshotHas) {
  world_.cluster.before_snapshot = [&](const std::string&) {
    world_.Write(3);
    return Status();
  };
  base_ = world_.Backup();
  RestoreTo(12);
  Archive(2);
  ExpectNewestIsRestored();
}

// A restore of a backup that was taken during writes reported that same backup as newer data.
TEST_F(ResolverTest, ABackupHasOneLastRevisionWithAndWithoutAnArchive) {
  world_.cluster.before_snapshot = [&](const std::string&) {
    world_.Write(3);
    return Status();
  };
  const std::string busy = world_.Backup();
  variables_[backup_contract::kTargetClusterVariable] = "ns/db";
  for (int round = 0; round < 2; ++round) {
    ExpectNewestIsRestored();
    for (const std::string& output : {Command({"restore", "ns/db", "--newest"}),
                                      Command({"verify", busy}), Command({"catalog"})})
      EXPECT_THAT(output, AllOf(HasSubstr(R"("revision":13,)"), Not(HasSubstr("newerRevision"))));
    EXPECT_THAT(Command({"restore", busy, "--revision=12"}),
                AllOf(HasSubstr(R"("revision":12,)"), HasSubstr(R"("newerRevision":"13")")));
    std::erase_if(world_.bucket.objects,
                  [](const auto& object) { return object.first.starts_with("ns/db/u/archive/"); });
  }
}

TEST_F(ResolverTest, FollowsForksThroughOtherUidsAndNamespaces) {
  RestoreTo(6);
  world_.options.cluster_uid = "v";
  Archive(2);
  ExpectNewestIsRestored();
  ExpectNewestIsRestored("ns/db/v");
  EXPECT_THAT(Command({"changes", "ns/db"}),
              AllOf(HasSubstr("t1, PUT"), HasSubstr("initial, PUT"), HasSubstr(R"("ok":true)")));
  RestoreTo(world_.cluster.current().revision() - 1, 1);
  world_.announced.erase(world_.announced.begin());
  world_.options.name_space = "other";
  Archive(2);
  ExpectNewestIsRestored("other/db");
}

TEST_F(ResolverTest, FindsAParentThatHasNeitherTheNameOfTheBackupNorThatOfItsChild) {
  std::size_t era = 0;
  for (const auto& [name_space, name] :
       {std::pair("other", "db"), std::pair("ns", "third"), std::pair("last", "fourth")}) {
    RestoreTo(world_.cluster.current().revision(), era++);
    world_.announced = {world_.announced.back()};
    world_.options.name_space = name_space;
    world_.options.cluster_name = name;
    Archive(2);
    ExpectNewestIsRestored(std::string(name_space) + "/" + name);
  }
}

TEST_F(ResolverTest, AForkThatAnAdoptedClusterRecordsAgainIsNotAmbiguous) {
  RestoreTo(6);
  Archive(2);
  const std::int64_t revision = world_.cluster.current().revision();
  const snapshot::ArchiveTime time = world_.Now();
  Archive(2);
  world_.options.cluster_uid = "v";
  Archive(2);
  ExpectNewestIsRestored();
  EXPECT_EQ(world_.Restore({.time = time}, "ns/db").revision, revision);
  EXPECT_EQ(world_.Restore({.revision = revision}, "ns/db").message, "");
}

// After a re-creation, `changes` was empty and no earlier time could be restored.
TEST_F(ResolverTest, TheHistoryOfAnAdoptedClusterReachesIntoItsEarlierFolders) {
  const snapshot::ArchiveTime before = world_.Now();
  Archive(0);
  world_.cluster.Write({{"k1", ""}});
  Archive(0);
  for (const std::string uid : {"a", "v"}) {
    world_.options.cluster_uid = uid;
    const std::string folder = "ns/db/" + uid;
    world_.clock.Advance(std::chrono::minutes(1));
    world_.Write(3);
    Archive(2);
    ExpectNewestIsRestored();
    ExpectNewestIsRestored(folder);
    EXPECT_EQ(world_.progress.needs_base_backup, true);
    EXPECT_EQ(world_.progress.ranges.value_or(std::vector<archive::RecoveryRange>()).at(0).first,
              1);
    EXPECT_EQ(world_.Restore({.time = before}, folder).revision, 10);
    for (std::int64_t revision = 10; revision <= world_.cluster.current().revision(); ++revision) {
      for (const std::string& path : {folder, std::string("ns/db"), base_}) {
        const Outcome outcome = world_.Restore({.revision = revision}, path);
        EXPECT_EQ(outcome.state, world_.cluster.current().StateAt(revision)) << outcome.message;
      }
    }
    EXPECT_THAT(Command({"changes", folder}),
                AllOf(HasSubstr("--revision 10 "), Not(HasSubstr("several deletions"))));
    EXPECT_THAT(Command({"ranges", folder}), HasSubstr(R"("firstRevision":1,)"));
    variables_[backup_contract::kClusterUidsVariable] = uid;
    EXPECT_THAT(Command({"resolve", "ns/db", "--revision=9"}), HasSubstr(R"("abandoned":false)"));
  }
  EXPECT_EQ(world_.Restore({.newest = true}).revision, 11);
  EXPECT_EQ(world_.Restore({.revision = 12}).reason, "BackupNotFound");
  RestoreTo(18);
  Archive(2);
  ExpectNewestIsRestored("ns/db/v");
}

TEST_F(ResolverTest, AnEarlierFolderIsNotJoinedToVolumesThatWereSetBack) {
  world_.cluster.Recover(8);
  world_.options.cluster_uid = "v";
  world_.Write(4);
  Archive(1);
  EXPECT_EQ(world_.Restore({.newest = true}, "ns/db/v").reason, "TimelineMismatch");
}

// An archive pod that was restored together with older volumes.
TEST_F(ResolverTest, ALineThatWentBackWithoutATimelineDoesNotHideALongerOne) {
  const KeyState longer = world_.cluster.current().StateAt(10);
  world_.options.origin = {BackupWorld::kFolder, backup_contract::kOriginEmpty};
  world_.clock.Advance(std::chrono::seconds(4));
  world_.cluster.Recover(5);
  Archive(0);
  EXPECT_EQ(world_.Restore({.newest = true}, "ns/db").state, longer);

  Archive(2);
  const backup_contract::Resolution resolved = world_.Resolve({}, "ns/db");
  EXPECT_THAT(Obstacle(), HasSubstr("AmbiguousSource: ns/db/u (revision 10 at"));
  EXPECT_FALSE(resolved.newest.known());
  EXPECT_EQ(
      resolved.copies.value_or(std::vector<backup_contract::Copy>(1)).at(0).position.revision(),
      10);
  EXPECT_EQ(world_.RestorePoint(resolved.points.at(0)).state, longer);
}

TEST_F(ResolverTest, AFolderWithOnlyInheritedRecordsHasTheNewestStateOfTheEarlierOne) {
  RestoreTo(6);
  Archive(2);
  ASSERT_TRUE(snapshot::RecordTimelines(world_.store, "ns/db/v", world_.announced).ok());
  ExpectNewestIsRestored();
  ExpectNewestIsRestored("ns/db/v");
}

TEST_F(ResolverTest, PositionsHaveWhatTheRecordsLeaveOut) {
  world_.clock.Advance(std::chrono::seconds(4));
  world_.cluster.Recover(6);
  world_.Announce();
  Archive(2);
  EXPECT_EQ(FormatPosition(world_.Resolve().newest), "t1:6:8,initial@c0:1:6;initial@c0:0:*;8");
  RestoreTo(4);
  Archive(1);
  const backup_contract::Resolution found = world_.Resolve();
  EXPECT_EQ(found.points.at(0).position, found.newest);
  EXPECT_EQ(found.newest.spans.at(1), (backup_contract::Span{"initial@c0", 1, 4}));
  EXPECT_EQ(Compare(found.newest, found.points.at(1).position), backup_contract::Order::kContains);
  EXPECT_EQ(FormatPosition(world_.Resolve({.revision = 3}).points.at(0).position),
            "initial@c0:1:3;;3");
  EXPECT_THAT(Command({"restore", "ns/db", "--newest"}), HasSubstr(R"("clusterId":"c2")"));
}

// The search ended at --limit, and recommended undoing an earlier, intended deletion.
TEST_F(ResolverTest, ChangesListsTheNewestRevisionsAndRecommendsFromTheWholeRange) {
  for (const char* value : {"v", ""}) {
    world_.cluster.Write({{"/token/1", value}, {"/token/2", value}});
    world_.cluster.Write({{"/item/1", value}, {"/item/2", value}, {"/item/3", value}});
    world_.cluster.Write({{"/queue/1", value}});
  }
  Archive(0);
  EXPECT_THAT(
      Command({"changes", "ns/db", "--deletions", "--limit=1"}),
      AllOf(HasSubstr("DELETE, /queue/1"), Not(HasSubstr("/token/")), HasSubstr("newest 1 of 3"),
            HasSubstr("deleted 3 keys"),
            HasSubstr(
                "--revision 14 --timeline initial --only-missing --skip-leased --prefix /item/")));
  SegmentFrom(5).back() ^= 1;
  EXPECT_THAT(Command({"changes", "ns/db"}),
              AllOf(HasSubstr("the list is incomplete"), Not(HasSubstr("--revision"))));
}

TEST_F(ResolverTest, RefusesAForkWhoseRecordWasChanged) {
  RestoreTo(6);
  Archive(2);
  backup_contract::Timeline record = world_.announced.back();
  record.branch_revision = 5;
  world_.bucket.objects.lower_bound("ns/db/u/timelines/")->second = FormatTimeline(record);
  EXPECT_EQ(world_.Restore({.newest = true}).reason, "TimelineMismatch");
}

TEST_F(ResolverTest, RetentionKeepsWhatLeadsToAFork) {
  world_.Backup();
  world_.clock.Advance(std::chrono::hours(48));
  RestoreTo(6);
  world_.options.keep_for = std::chrono::hours(1);
  const std::int64_t first = world_.Write(1);
  Archive(2);
  EXPECT_THAT(Command({"retain", "ns/db", "--keep-last=1"}), Not(HasSubstr("deleted")));
  world_.Backup();
  Archive(1);
  EXPECT_EQ(world_.Restore({.revision = first}).message, "");
  world_.clock.Advance(std::chrono::hours(2));
  Archive(1);
  EXPECT_EQ(world_.Restore({.revision = first}).reason, "BackupNotFound");
}

TEST_F(ResolverTest, ADamagedSegmentEndsTheRangeUntilItIsReplaced) {
  const std::string good = SegmentFrom(5);
  SegmentFrom(5).back() ^= 1;
  std::vector<BackupWorld::Step> steps(25, [] {});
  steps[1] = [&] {
    EXPECT_THAT(world_.Restore({.newest = true}).message,
                HasSubstr("can be restored before it is 4 of timeline initial"));
  };
  world_.Play(steps);
  EXPECT_EQ(world_.progress.needs_base_backup, true);
  EXPECT_EQ(world_.progress.ranges.value_or(std::vector<archive::RecoveryRange>()).at(0).last, 4);
  EXPECT_EQ(world_.Resolve().points.at(0).revision, 4);
  EXPECT_THAT(Obstacle(), HasSubstr("BackupDamaged: the newest state, revision 10"));
  EXPECT_THAT(Obstacle({.revision = 9}), HasSubstr("nearest restore point is revision 4"));
  EXPECT_EQ(world_.Restore({.newest = true}).reason, "BackupDamaged");
  SegmentFrom(5) = good;
  ExpectNewestIsRestored();
}

TEST_F(ResolverTest, ADamagedBackupIsAvoidedUntilItVerifies) {
  const std::string newer = world_.Backup();
  world_.bucket.write_once = true;
  char& byte = world_.bucket.objects.at(newer + "/snapshot.db.zst").back();
  for (int round = 0; round < 2; ++round) {
    byte ^= 1;
    EXPECT_EQ(world_.Restore({.newest = true}).reason, "BackupDamaged");
    ExpectNewestIsRestored();
    EXPECT_THAT(Command({"retain", "ns/db", "--keep-last=1"}), Not(HasSubstr("deleted")));
    byte ^= 1;
    sim::Disk disk(1);
    ASSERT_TRUE(restore::Verify(world_.store, *snapshot::Find(world_.store, newer), disk, "scratch",
                                false, Ignore)
                    .ok());
    EXPECT_EQ(world_.Resolve().points.at(0).location, newer);
  }
}

TEST_F(ResolverTest, OneBadReadIsNotDamage) {
  std::string& segment = SegmentFrom(5);
  int flips = 2;
  world_.bucket.fault = [&](Request request, const std::string& key) {
    if (request == Request::kRead && &world_.bucket.objects.at(key) == &segment && flips-- > 0)
      segment.back() ^= 1;
    return Status();
  };
  EXPECT_EQ(world_.Restore({.revision = 9}, base_).message, "");
  EXPECT_THAT(*snapshot::ListDamageMarkers(world_.store, BackupWorld::kFolder), testing::IsEmpty());
}

TEST_F(ResolverTest, TellsGarbageFromUnencryptedDataAndMissingKeysInAReadOnlyStore) {
  world_.SetKey("k");
  world_.allow_unencrypted = false;
  EXPECT_THAT(Obstacle(), testing::StartsWith("NotEncrypted"));
  world_.Backup();
  Archive(2);
  world_.bucket.fault = [](Request request, const std::string&) {
    return request == Request::kPut ? Status(Error{Code::kPermissionDenied, "read-only"})
                                    : Status();
  };
  ExpectNewestIsRestored();
  SegmentFrom(11) = "12345";
  EXPECT_EQ(world_.Restore({.newest = true}).reason, "BackupDamaged");
  world_.SetKey("k");
  EXPECT_THAT(Obstacle(), testing::StartsWith("KeyMissing"));
  EXPECT_THAT(Command({"ranges"}), HasSubstr("some ranges need key \"k\""));
  EXPECT_THAT(Command({"catalog", "--encryption-keys=none"}), HasSubstr(R"("ranges":[])"));
}

TEST_F(ResolverTest, ADamagedNewestManifestIsNeverSkippedSilently) {
  world_.Write(1);
  world_.bucket.objects.at(world_.Backup() + "/manifest.json") = "{";
  EXPECT_THAT(Obstacle(), testing::StartsWith("BackupDamaged"));
  for (const char* command : {"verify", "restore"}) {
    EXPECT_THAT(Command({command, "latest"}),
                AllOf(HasSubstr("BackupDamaged"), HasSubstr("specify " + base_)));
  }
  Archive(0);
  ExpectNewestIsRestored();
}

TEST_F(ResolverTest, AClusterThatStartedEmptyIsAnObstacleUnlessItsUidIsGiven) {
  snapshot::Manifest empty = snapshot::Find(world_.store, world_.Backup())->manifest;
  empty.created = snapshot::ToText(world_.Now() + std::chrono::seconds(9));
  empty.cluster_uid = empty.cluster_id = "e";
  empty.revision = 1;
  world_.bucket.objects["ns/db/e/2/manifest.json"] = snapshot::ToJson(empty);
  world_.bucket.objects["ns/db/e/2/snapshot.db.zst"] = "x";
  EXPECT_EQ(world_.Restore({.newest = true}, "ns/db").reason, "AmbiguousSource");
  variables_[backup_contract::kClusterUidsVariable] = "x,u";
  EXPECT_THAT(Command({"resolve", "ns/db"}),
              AllOf(HasSubstr(R"("newestRevision":10)"), Not(HasSubstr("obstacle"))));
  EXPECT_THAT(Command({"resolve", "ns/none"}), HasSubstr(R"("ok":true,"points":[])"));
}

TEST_F(ResolverTest, ARestoredClusterStartsAboveEveryRevisionInTheStore) {
  RestoreTo(6);
  world_.options.cluster_uid = "v";
  Archive(2);
  variables_[backup_contract::kStartAboveStoreVariable] = "true";
  EXPECT_THAT(Command({"restore", base_, "--revision=3"}),
              HasSubstr(R"("branchRevision":"3","startRevision":"1000100012")"));
  EXPECT_THAT(
      Command({"verify", "ns/db", "--newest"}),
      AllOf(HasSubstr(R"("revision":100012)"), HasSubstr("restoreSeconds"),
            HasSubstr(R"("restoredUntil":")" + world_.Resolve({}, "ns/db").points.at(0).time)));
}

TEST_F(ResolverTest, TheBumpCountsFromTheFirstRevisionOfATimelineAlthoughThatHasNoRow) {
  RestoreTo(6);
  const std::int64_t first = world_.cluster.current().revision();
  Archive(0);
  world_.clock.Advance(std::chrono::seconds(5));
  const std::string time = snapshot::ToText(world_.Now());
  world_.clock.Advance(std::chrono::seconds(5));
  Archive(0);
  variables_[backup_contract::kStartAboveStoreVariable] = "true";
  for (const std::string& target : {"--revision=" + std::to_string(first), "--time=" + time}) {
    EXPECT_THAT(
        Command({"restore", "ns/db", target, "--bump-revision=5000000000", "--mark-compacted"}),
        HasSubstr(R"("startRevision":")" + std::to_string(first + 5'000'000'000)));
  }
}

TEST_F(ResolverTest, ChangedUsersNeedABaseBackupAlsoAfterARestartOfTheArchiver) {
  for (const bool encrypted : {false, true}) {
    if (encrypted) world_.SetKey("k");
    world_.Backup();
    Archive(1);
    EXPECT_EQ(world_.progress.needs_base_backup, false);
    ++world_.cluster.auth_revision;
    Archive(1);
    EXPECT_EQ(world_.progress.needs_base_backup, true);
  }
}

TEST_F(ResolverTest, ManifestsAreStoredOncePerVersionAndKey) {
  const auto read = [&](snapshot::ArchiveTime time) {
    return archive::ReadManifests(world_.store, {BackupWorld::kFolder}, time,
                                  world_.options.find_key, true);
  };
  world_.options.manifests = R"({"kind":"List"})";
  Archive(0);
  Archive(0);
  world_.SetKey("k");
  Archive(0);
  Archive(0);
  const auto versions = *world_.store.List("ns/db/u/manifests/");
  ASSERT_EQ(versions.size(), 2U);
  EXPECT_THAT(world_.bucket.objects.at(versions[1].key), Not(HasSubstr("List")));
  EXPECT_EQ(read(world_.Now())->value().json, world_.options.manifests);
  EXPECT_EQ(read({}).error().reason, "NotEncrypted");
}

TEST_F(ResolverTest, AClusterWithoutManifestsHasThoseOfItsNearestAncestor) {
  const auto rebuild = [&](const std::string& uid, const std::string& manifests) {
    RestoreTo(world_.cluster.current().revision(), world_.cluster.eras().size() - 1);
    world_.announced = {world_.announced.back()};
    world_.options.cluster_uid = uid;
    world_.options.manifests = manifests;
    Archive(1);
    const auto resolved =
        restore::Resolve(world_.store, "ns/db", {}, {{world_.keys_disk, "", true}});
    return archive::ReadManifests(world_.store, resolved->ancestry, world_.Now(), {}, false)
        ->value()
        .json;
  };
  world_.options.manifests = R"({"of":"u"})";
  Archive(0);
  EXPECT_EQ(rebuild("v", ""), R"({"of":"u"})");
  EXPECT_EQ(rebuild("w", R"({"of":"w"})"), R"({"of":"w"})");
  EXPECT_EQ(rebuild("x", ""), R"({"of":"w"})");
  EXPECT_EQ(rebuild("y", ""), R"({"of":"w"})");
}

TEST_F(ResolverTest, SaveManifestsNeedsAList) {
  EXPECT_THAT(Command({"save-manifests", "ns/db/u"}), HasSubstr("InvalidArguments"));
  variables_[backup_contract::kManifestsVariable] = R"({"items":[]})";
  EXPECT_THAT(Command({"save-manifests", "ns/db/u"}), HasSubstr(R"("ok":true)"));
}

TEST_F(ResolverTest, AnArchiverThatIsStoppedWithItsMembersStoresTheirLastWrites) {
  world_.options.stop_delay = std::chrono::minutes(1);
  world_.Play({[&] { world_.archiver_off = true; }, [&] { world_.Write(3); },
               [&] { world_.cluster.Stop(); }, [] {}});
  ExpectNewestIsRestored();
}

TEST_F(ResolverTest, OnlyTheManifestsOfADeletedClusterKeepEarlierSchedules) {
  const auto store = [&](const std::string& list) {
    EXPECT_TRUE(archive::StoreManifests(world_.store, "ns/db/x", list, {}, world_.Now()).ok());
    return archive::ReadNewestManifests(world_.store, "ns/db/x", {}, false)->json.value_or("");
  };
  store(R"({"items":[7,{"kind":"EtcdUser"},{"kind":"EtcdBackupSchedule"}]})");
  EXPECT_EQ(store(R"({"final":true,"items":[]})"),
            R"({"final":true,"items":[{"kind":"EtcdBackupSchedule"}]})");
  EXPECT_EQ(store(R"({"items":[]})"), R"({"items":[]})");
}

TEST_F(ResolverTest, DeletedAccountsComeFromTheNewestReadableManifestsSinceTheBackup) {
  const auto store = [&](const std::string& folder, const std::string& user) {
    const std::string list = R"({"items":[7,{"metadata":{"annotations":{"quorate.dev/accounts":)"
                             R"("{\"deletedUsers\":[\")" +
                             user + R"(\"]}"}}}]})";
    EXPECT_TRUE(archive::StoreManifests(world_.store, folder, list, {}, world_.Now()).ok());
  };
  store("ns/db/earlier", "ann");
  store(BackupWorld::kFolder, "bob");
  store(BackupWorld::kFolder, "eve");
  world_.bucket.objects["ns/db/u/manifests/4000000000000.json"] = "garbage";
  snapshot::Entry earlier;
  earlier.location = "ns/db/earlier/2001" + base_.substr(base_.rfind('/') + 5);
  restore::Source source;
  source.entry.location = base_;
  sim::Disk disk(1);
  const auto find = [&](const std::string& record) {
    return restore::FindDeletedAccounts(world_.store, source, {earlier},
                                        codec::Keys(disk, codec::KeySource()), record);
  };
  const auto deleted = find("{}");
  ASSERT_TRUE(deleted.ok()) << deleted.error().message;
  EXPECT_THAT(deleted->names.users, testing::ElementsAre("eve"));
  EXPECT_EQ(deleted->obstacles.size(), 1U);
  EXPECT_EQ(find("true").error().reason, "InvalidArguments");
}

TEST_F(ResolverTest, ABackupTriesEachMemberOnce) {
  std::string tried;
  std::string healthy = "c";
  world_.cluster.before_snapshot = [&](const std::string& endpoint) {
    tried += endpoint;
    return endpoint == healthy ? Status() : Error{Code::kUnavailable, "connection reset"};
  };
  EXPECT_NE(world_.Backup(), "");
  healthy.clear();
  EXPECT_EQ(world_.Backup(), "");
  EXPECT_EQ(tried, "abcabc");
}

}  // namespace
}  // namespace quorate::backup
