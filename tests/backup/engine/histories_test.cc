// Random histories of a cluster with backups and an archive. Every restore gives the cluster's
// state at that point, or is refused for a valid reason. Every advertised point can be restored.
// `newest` gives the newest state that the store has, or says why it cannot.
//
// QUORATE_HISTORIES is the number of histories, QUORATE_SEED the seed of the first.
#include <gmock/gmock.h>

#include <algorithm>
#include <iostream>
#include <set>

#include "backup/snapshot/object_names.h"
#include "tests/backup/engine/backup_world.h"
#include "tests/sim/prng.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

using std::chrono::seconds;

bool IsUntimed(const archive::RecoveryRange& range, snapshot::ArchiveTime time) {
  return std::ranges::any_of(range.untimed, [&](const archive::UntimedSpan& span) {
    return span.from < time && time < span.until;
  });
}

bool Covers(const archive::RecoveryRange& range, const archive::RestoreTarget& target) {
  if (!target.timeline.empty() && target.timeline != range.timeline) return false;
  if (!target.time) return range.first <= target.revision && target.revision <= range.last;
  return range.from <= target.time && target.time <= range.until && !IsUntimed(range, *target.time);
}

class RandomHistory {
 public:
  RandomHistory(std::uint64_t seed, std::map<std::string, int>& counts)
      : random_(seed), forks_(~seed), counts_(counts), with_operator_(random_.Chance(850)) {
    world_.bucket.write_once = random_.Chance(150);
    world_.options.segment_bytes = 50 + random_.Below(400);
    if (random_.Chance(500)) world_.options.keep_for = std::chrono::hours(1);
    if (random_.Chance(400)) world_.SetKey("k0");
    world_.bucket.fault = [this](Request, const std::string&) -> Status {
      if (!random_.Chance(failures_per_mille_)) return {};
      return Error{Code::kUnavailable, "503 Slow Down"};
    };
  }

  void Play() {
    std::vector<BackupWorld::Step> steps(30 + random_.Below(60), [this] { Step(); });
    steps.emplace_back([this] { Heal(); });
    steps.insert(steps.end(), 8, [this] { ActAsOperator(); });
    snapshot::ArchiveTime written;
    steps.emplace_back([&] {
      world_.Write(1);
      written = world_.Now();
    });
    steps.insert(steps.end(), 2, [] {});
    world_.Play(steps);
    if (with_operator_) Check({.time = written}, /*advertised=*/true);
    CheckStore();
    CheckNewest();
    if (!with_operator_) return;
    BranchWithoutBaseBackup();
    DamageOneObject();
  }

  const std::string& log() const { return log_; }

 private:
  ModelCluster& cluster() { return world_.cluster; }
  std::int64_t Between(std::int64_t first, std::int64_t last) {
    return first +
           static_cast<std::int64_t>(random_.Below(static_cast<std::uint64_t>(last - first + 1)));
  }
  snapshot::ArchiveTime Between(snapshot::ArchiveTime from, snapshot::ArchiveTime until) {
    return from + std::chrono::milliseconds(Between(0, (until - from).count()));
  }
  void Log(const std::string& what) {
    log_ += snapshot::ToText(world_.Now()) + " " + what + " (revision " +
            std::to_string(cluster().current().revision()) + ")\n";
  }

  void Step() {
    world_.pause = seconds(random_.Chance(30) ? Between(3600, 100000) : Between(2, 12));
    if (failures_per_mille_ != 0) store_changed_at_ = world_.Now();
    if (!cluster().serving()) return random_.Chance(500) ? Branch() : Log("down");
    const bool unannounced = world_.announced != cluster().timelines();
    if (with_operator_ && unannounced && random_.Chance(400)) {
      world_.Announce();
      return Log("announce");
    }
    const std::uint64_t draw = random_.Below(100);
    if (draw < 42) return Write();
    if (draw < 54) return Log("backup " + world_.Backup());
    if (draw < 60) return ActAsOperator();
    if (draw < 66) return Lose();
    if (draw < 70) return CheckSomething();
    Disturb();
  }

  void Write() {
    for (std::int64_t left = Between(1, 4); left > 0; --left) {
      std::map<std::string, std::string> changes;
      for (std::int64_t keys = Between(1, 3); keys > 0; --keys) {
        const std::string key = "k" + std::to_string(random_.Below(12));
        changes[key] = random_.Chance(250) ? "" : std::to_string(random_.Next());
      }
      cluster().Write(changes);
    }
    Log("write");
  }

  void Lose() {
    if (random_.Chance(500)) Write();
    cluster().Stop();
    Log("stop");
  }

  void Branch() {
    const std::size_t era = random_.Below(cluster().eras().size());
    const std::uint64_t draw = random_.Below(4);
    if (draw == 0) {
      const auto& log = cluster().eras()[era].log;
      cluster().Restore(era, std::next(log.begin(), Between(0, std::ssize(log) - 1))->first,
                        forks_.Chance(700) ? "ns/db/u/deleted" : "");
    } else if (draw == 1 && cluster().eras().size() > 1) {
      cluster().Undo(cluster().eras().size() - 2);
    } else {
      cluster().Recover(std::max<std::int64_t>(cluster().current().revision() - Between(0, 8), 1));
    }
    Log(cluster().timelines().back().cause + " " + cluster().current().timeline);
    if (random_.Chance(300)) Write();
  }

  void Disturb() {
    switch (random_.Below(9)) {
      case 0:
        cluster().cut_off = cluster().cut_off.empty() ? cluster().watched() : "";
        return Log("cut off: " + cluster().cut_off);
      case 1:
        failures_per_mille_ = failures_per_mille_ != 0 ? 0 : random_.Chance(500) ? 1000 : 300;
        store_changed_at_ = world_.Now();
        return Log("store failures: " + std::to_string(failures_per_mille_));
      case 2:
        world_.archiver_off = !world_.archiver_off;
        return Log(world_.archiver_off ? "archiver off" : "archiver on");
      case 3:
        world_.RestartArchiver();
        return Log("archiver restarts");
      case 4:
        cluster().Compact(cluster().current().revision() - Between(0, 6));
        return Log("compact " + std::to_string(cluster().current().compacted));
      case 5:
        return ChangeKey();
      case 6:
        return Retain();
      case 7:
        cluster().Elect();
        return Log("election");
      default:
        failures_per_mille_ = 0;
        world_.archiver_off = false;
        return Log("store and archiver are back");
    }
  }

  void ChangeKey() {
    const std::string name = "k" + std::to_string(random_.Below(4));
    const std::string path = "keys/" + name;
    if (io::Exists(world_.keys_disk, path).value()) {
      const std::string aside = "keys/old-" + std::to_string(random_.Next());
      const bool kept = random_.Chance(500) && world_.keys_disk.Rename(path, aside).ok();
      key_is_lost_ = key_is_lost_ || !kept;
      if (!kept) store_changed_at_ = world_.Now();
    }
    world_.SetKey(name);
    Log("key " + name + (key_is_lost_ ? ", one is lost" : ""));
  }

  void Retain() {
    store_changed_at_ = world_.Now();
    const auto entries = snapshot::List(world_.store, BackupWorld::kFolder);
    if (!entries.ok()) return;
    for (const std::string& location :
         snapshot::Expired(*entries, {1 + random_.Below(3), std::nullopt}, world_.Now())) {
      Log("delete " + location + (snapshot::Delete(world_.store, location).ok() ? "" : " failed"));
    }
  }

  void ActAsOperator() {
    if (world_.progress.needs_base_backup == true) Log("base backup " + world_.Backup());
  }

  void Heal() {
    if (!cluster().serving()) Branch();
    cluster().cut_off.clear();
    failures_per_mille_ = 0;
    world_.archiver_off = false;
    world_.pause = seconds(15);
    if (with_operator_ && world_.announced != cluster().timelines()) world_.Announce();
    Log("heal");
  }

  // Whether the store has the record of every branch. Until it does, the guarantees are those
  // without an operator.
  bool IsAnnounced() {
    return std::ranges::count_if(world_.bucket.objects, [](const auto& object) {
             return snapshot::ParseTimelineKey(object.first).has_value();
           }) == std::ssize(cluster().timelines());
  }

  archive::RestoreTarget RandomPoint() {
    const Era& era = cluster().eras()[random_.Below(cluster().eras().size())];
    const auto& [number, revision] =
        *std::next(era.log.begin(), Between(0, std::ssize(era.log) - 1));
    if (random_.Chance(400)) return {.revision = number};
    return {.time = std::max(revision.made, begun_) + std::chrono::milliseconds(Between(0, 20000))};
  }

  void CheckRange(const archive::RecoveryRange& range) {
    switch (random_.Below(5)) {
      case 0:
        return Check({range.last, std::nullopt, range.timeline}, true, range.last_backup);
      case 1:
        return Check({Between(range.first, range.last), std::nullopt, range.timeline}, true);
      case 2:
        return Check({.time = random_.Chance(700) ? range.until : range.from}, true);
      default:
        const snapshot::ArchiveTime time = Between(range.from, range.until);
        return Check({.time = time}, !IsUntimed(range, time));
    }
  }

  // The archiver's ranges may lag a minute behind the deletion of a backup or key, and need a store
  // that answers.
  void CheckSomething() {
    if (failures_per_mille_ == 0) CheckNewest();
    const auto& ranges = world_.progress.ranges;
    const bool fresh = world_.reported_at > store_changed_at_ + seconds(72) &&
                       world_.reported_at > cluster().current().start + seconds(72);
    if (!fresh || !ranges || ranges->empty() || world_.archiver_off)
      return Check(RandomPoint(), false);
    ++counts_["status ranges"];
    CheckRange(ranges->at(random_.Below(ranges->size())));
  }

  void BranchWithoutBaseBackup() {
    for (std::uint64_t left = 1 + forks_.Below(3); left > 0; --left) {
      world_.Play({[this] { Lose(); },
                   [this] {
                     Branch();
                     world_.Announce();
                   },
                   [this] {
                     if (forks_.Chance(700)) Write();
                   },
                   [] {}});
      CheckNewest();
    }
    CheckStore();
  }

  // A restore may find the damage. From then on, nothing that needs the object is offered.
  void DamageOneObject() {
    std::vector<std::string*> objects;
    for (auto& [key, bytes] : world_.bucket.objects) {
      if (key.ends_with(".zst") || archive::ParseSegmentName(snapshot::NameIn(key)))
        objects.push_back(&bytes);
    }
    objects.at(forks_.Below(objects.size()))->back() ^= 1;
    is_damaged_ = true;
    Log("damage");
    for (const auto& point : world_.Resolve().points) world_.RestorePoint(point);
    CheckNewest();
  }

  // What the bucket has of one era, judged by the objects' content and the model alone.
  struct Stored {
    std::set<std::int64_t> restorable;
    std::set<std::int64_t> archived;
  };
  std::map<std::string, Stored> ModelOfStore() {
    std::map<std::string, Stored> eras;
    for (const auto& [key, bytes] : world_.bucket.objects) {
      if (key.ends_with("/manifest.json")) {
        const std::string location = snapshot::FolderAbove(key);
        const auto time = snapshot::TimeInName(location).value_or(begun_);
        eras[cluster().EraAt(time).timeline].restorable.insert(snapshot::RevisionInName(location));
      }
      const auto segment =
          archive::ParseStoredSegment(world_.store, key, bytes, world_.options.find_key);
      const auto add = [&](const archive::RevisionChanges& changes) -> Status {
        eras[cluster().EraAt(changes.at).timeline].archived.insert(changes.revision);
        return {};
      };
      if (segment.ok()) segment->ForEach(add).value();
    }
    const auto replay = [](Stored& era) {
      for (const std::int64_t revision : era.archived) {
        if (era.restorable.contains(revision - 1)) era.restorable.insert(revision);
      }
    };
    replay(eras[backup_contract::kInitialTimeline]);
    for (const backup_contract::Timeline& record : cluster().timelines()) {
      if (eras[record.source_timeline].restorable.contains(record.branch_revision))
        eras[record.id].restorable.insert(record.start_revision);
      replay(eras[record.id]);
    }
    return eras;
  }

  void CheckNewest() {
    const backup_contract::Resolution resolved = world_.Resolve();
    const Outcome newest = world_.Restore({.newest = true});
    SCOPED_TRACE(snapshot::ToText(world_.Now()) + " " + FormatResolution(resolved) +
                 newest.message);
    if (newest.reason.empty()) CheckData({.revision = resolved.newest_revision}, newest);
    if (!IsAnnounced()) return;
    ++counts_[resolved.obstacle ? "newest: " + resolved.obstacle->reason : "newest"];
    EXPECT_EQ(newest.reason.empty(), !resolved.obstacle && !resolved.points.empty());
    const Era& live = cluster().current();
    for (const backup_contract::RestorePoint& point : resolved.points) {
      const Outcome outcome = world_.RestorePoint(point);
      ASSERT_EQ(outcome.message, "") << point.revision;
      CheckData({.revision = point.revision}, outcome);
      EXPECT_TRUE(point.abandoned || outcome.state == live.StateAt(point.revision));
    }
    const Stored stored = ModelOfStore()[live.timeline];
    EXPECT_THAT(stored.restorable, testing::Each(testing::Le(resolved.newest_revision)));
    EXPECT_THAT(stored.archived, testing::Each(testing::Le(resolved.newest_revision)));
    EXPECT_LE(resolved.newest_revision, live.revision());
    if (newest.reason.empty()) {
      EXPECT_EQ(newest.timeline, live.timeline);
    } else if (!key_is_lost_ && !is_damaged_) {
      EXPECT_FALSE(stored.restorable.contains(resolved.newest_revision)) << "a needless obstacle";
    }
  }

  void CheckStore() {
    for (const archive::RecoveryRange& range : world_.Ranges()) CheckRange(range);
    for (int i = 0; i < 6; ++i) Check(RandomPoint(), false);
  }

  void Check(const archive::RestoreTarget& target, bool advertised,
             const std::string& location = BackupWorld::kFolder) {
    const Outcome outcome = world_.Restore(target, location);
    SCOPED_TRACE("restore " + location + " to " +
                 (target.time ? snapshot::ToText(*target.time) : std::to_string(target.revision)) +
                 " " + target.timeline + " at " + snapshot::ToText(world_.Now()) + ": " +
                 outcome.reason + " " + outcome.message + outcome.timeline + " " +
                 std::to_string(outcome.revision));
    ++counts_[outcome.reason.empty() ? "restored" : outcome.reason];
    if (outcome.reason.empty()) return CheckData(target, outcome);
    if (outcome.reason == "StoreUnreachable") {
      EXPECT_NE(failures_per_mille_, 0U);
    } else if (outcome.reason == "KeyMissing") {
      EXPECT_TRUE(key_is_lost_);
      EXPECT_FALSE(advertised);
      if (IsAnnounced()) ExpectNotInRanges(target);
    } else if (IsAnnounced()) {
      EXPECT_FALSE(advertised);
      CheckRefusal(target, outcome);
    } else {
      EXPECT_NE(outcome.reason, "BackupDamaged");
    }
  }

  void CheckRefusal(const archive::RestoreTarget& target, const Outcome& outcome) {
    if (outcome.reason == "AmbiguousSource") {
      const auto has_it = [&](const Era& era) { return era.log.contains(target.revision); };
      EXPECT_GE(std::ranges::count_if(cluster().eras(), has_it), 2);
      return;
    }
    // InvalidArguments is for a time at which the archiver was down.
    EXPECT_THAT(outcome.reason, testing::AnyOf("BackupNotFound", "InvalidArguments"));
    ExpectNotInRanges(target);
  }

  void ExpectNotInRanges(const archive::RestoreTarget& target) {
    if (failures_per_mille_ != 0) return;
    for (const archive::RecoveryRange& range : world_.Ranges()) EXPECT_FALSE(Covers(range, target));
  }

  void CheckData(const archive::RestoreTarget& target, const Outcome& outcome) {
    const bool announced = IsAnnounced();
    EXPECT_TRUE(std::ranges::any_of(cluster().eras(), [&](const Era& era) {
      return (!announced || era.timeline == outcome.timeline) &&
             era.log.contains(outcome.revision) && era.StateAt(outcome.revision) == outcome.state;
    })) << "the cluster never had this state";
    if (!target.time) {
      EXPECT_EQ(outcome.revision, target.revision);
      return;
    }
    if (!announced) return;
    const Era& era = cluster().EraAt(*target.time);
    ASSERT_EQ(outcome.timeline, era.timeline);
    EXPECT_LE(outcome.revision, era.RevisionAt(*target.time));
    // A change may be missing only if it was made in that very millisecond, or if it is recent and
    // reached the archiver late.
    for (auto at = era.log.upper_bound(outcome.revision); at != era.log.end(); ++at) {
      const ModelRevision& missing = at->second;
      if (missing.made >= target.time) break;
      EXPECT_TRUE(missing.sent != missing.made &&
                  *target.time - missing.made <= archive::kTimeTolerance)
          << "revision " << at->first << " is missing";
    }
  }

  BackupWorld world_;
  sim::Prng random_;
  sim::Prng forks_;  // separate, so that it does not change the steps of a seed
  std::map<std::string, int>& counts_;
  const bool with_operator_;
  const snapshot::ArchiveTime begun_ = world_.Now();
  std::uint64_t failures_per_mille_ = 0;
  snapshot::ArchiveTime store_changed_at_;
  bool key_is_lost_ = false;
  bool is_damaged_ = false;
  std::string log_;
};

// In this history the archiver starts a line one revision after an older backup, a day later.
TEST(BackupHistoriesTest, ATimeBetweenABackupAndTheStartOfALineIsNotGuessed) {
  std::map<std::string, int> counts;
  RandomHistory history(5150, counts);
  history.Play();
  EXPECT_FALSE(HasFailure()) << history.log();
}

// In this history the last segment's key is destroyed, and the cluster then loses changes while
// nothing records its timelines.
TEST(BackupHistoriesTest, ADestroyedKeyDoesNotHideAnUnrecordedRecovery) {
  std::map<std::string, int> counts;
  RandomHistory history(7225, counts);
  history.Play();
  EXPECT_FALSE(HasFailure()) << history.log();
}

// In this history a line starts a second after its fork, and its first segment's key is destroyed.
TEST(BackupHistoriesTest, ARangeDoesNotEndAtATimeThatIsRefused) {
  std::map<std::string, int> counts;
  RandomHistory history(62005857, counts);
  history.Play();
  EXPECT_FALSE(HasFailure()) << history.log();
}

TEST(BackupHistoriesTest, EveryRestoreIsExactOrRefusedForAValidReason) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t histories = test::EnvNumber("QUORATE_HISTORIES", 200);
  std::map<std::string, int> counts;
  for (std::uint64_t seed = first; seed < first + histories; ++seed) {
    RandomHistory history(seed, counts);
    history.Play();
    ASSERT_FALSE(HasFailure()) << history.log() << "replay: QUORATE_SEED=" << seed
                               << " QUORATE_HISTORIES=1 backup_histories_test";
  }
  for (const auto& [outcome, count] : counts) std::cout << outcome << ": " << count << "\n";
  EXPECT_GE(counts["restored"], static_cast<int>(histories)) << "too little was checked";
}

}  // namespace
}  // namespace quorate::backup
