// A restored backup equals its source database after any sequence of changes, and so does every
// archived revision. QUORATE_RUNS sets the number of runs, and QUORATE_SEED the first seed.
#include <gmock/gmock.h>

#include <map>
#include <sstream>

#include "backup/archive/archiver.h"
#include "backup/objectstore/directory_store.h"
#include "backup/offline/hash_kv.h"
#include "backup/restore/archive_history.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/save.h"
#include "foundation/base/restored_hash.h"
#include "tests/backup/engine/compare_formats.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/disk.h"
#include "tests/support/env_number.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

using server::storage::Family;

// StepClock: advances on every read, so that the test never waits.
class StepClock final : public io::Clock {
 public:
  Instant Now() const override { return Instant(Step()); }
  std::chrono::system_clock::time_point WallNow() const override {
    return std::chrono::system_clock::time_point(std::chrono::hours(500'000)) + Step();
  }

 private:
  std::chrono::nanoseconds Step() const { return now_ += std::chrono::milliseconds(2); }

  mutable std::chrono::nanoseconds now_{0};
};

// A restore drops the alarm NOSPACE, which would block the new cluster.
std::string WithoutNoSpace(const std::string& rows) {
  std::istringstream in(rows);
  std::string kept;
  for (std::string row; std::getline(in, row);) {
    if (row.find("1001 ") == std::string::npos) kept += row + "\n";
  }
  return kept;
}

class RandomDatabase {
 public:
  explicit RandomDatabase(std::uint64_t seed) : random_(seed), disk_(seed) {
    if (random_.Chance(500))
      options_.key = codec::SealKey{"k", std::string(codec::kSealKeyBytes, 'k')};
    options_.compression_level = static_cast<int>(1 + random_.Below(3));
  }

  void Save() {
    const auto saved = snapshot::Save(*client_, store_, options_, clock_.WallNow(), Ignore);
    ASSERT_TRUE(saved.ok()) << saved.error().message;
  }

  // restore(backup(T)) equals T.
  void CheckBackup() {
    changes_.Make(static_cast<int>(random_.Below(120)));
    changes_.Close();
    Save();
    snapshot::Entry entry = WithKey(snapshot::Find(store_, "latest").value());
    offline::RestoreOptions options;
    options.data_directory = "data";
    const auto restored = restore::Restore(store_, entry, disk_, options, false, Ignore);
    ASSERT_TRUE(restored.ok()) << restored.error().message;
    const auto restarted = StartRestored(disk_, "data");
    ASSERT_TRUE(restarted.ok()) << restarted.error().message;
    EXPECT_EQ((*restarted)->revision(), member_.revision());
    for (const Family family : {Family::kRev, Family::kLease, Family::kAuth}) {
      EXPECT_EQ((*restarted)->Rows(family), member_.Rows(family));
    }
    EXPECT_EQ((*restarted)->Rows(Family::kAlarm), WithoutNoSpace(member_.Rows(Family::kAlarm)));
    const std::int64_t first = std::max<std::int64_t>(member_.compact_revision(), 1);
    for (const std::int64_t revision :
         {first, (first + member_.revision()) / 2, member_.revision()}) {
      EXPECT_EQ((*restarted)->HashAt(revision), member_.HashAt(revision)) << "at " << revision;
    }
    const auto verified = restore::Verify(store_, entry, disk_, "scratch", false, Ignore);
    ASSERT_TRUE(verified.ok()) << verified.error().message;
    EXPECT_EQ(verified->hash, member_.HashAt(member_.revision()).hash);
    EXPECT_TRUE(verified->key_count.has_value());
    const Status bumped = CompareBumped(entry, options, *verified->content_hash);
    EXPECT_TRUE(bumped.ok()) << bumped.error().message;
  }

  // Returns how many revisions were compared.
  std::size_t CheckArchive(std::size_t wanted) {
    for (int i = 0; i < 12; ++i) {
      if (i % 4 == 0) Save();
      for (std::uint64_t changes = random_.Below(12); changes > 0; --changes) {
        changes_.Make(1);
        seen_[member_.revision()] = {member_.HashAt(member_.revision()), member_.Content()};
      }
      Archive();
    }
    const auto entries = snapshot::List(store_, "").value();
    const auto lines = archive::ListArchive(store_, "").value();
    std::vector<std::int64_t> reachable;
    for (const archive::RecoveryRange& range : archive::FindRecoveryRanges({entries, lines})) {
      for (const auto& [revision, state] : seen_) {
        if (range.first <= revision && revision <= range.last) reachable.push_back(revision);
      }
    }
    std::size_t compared = 0;
    for (; compared < wanted && !reachable.empty(); ++compared) {
      const std::int64_t revision = reachable[random_.Below(reachable.size())];
      const Status same = Compare(revision, entries, lines);
      EXPECT_TRUE(same.ok()) << "revision " << revision << ": " << same.error().message;
      if (!same.ok()) break;
    }
    return compared;
  }

 private:
  struct Seen {
    InProcessMember::Hash hash;
    std::string content;
  };

  snapshot::Entry WithKey(snapshot::Entry entry) {
    if (options_.key) {
      const std::string text =
          objectstore::Get(store_, entry.location + "/manifest.json", 1U << 20U).value();
      entry.manifest = snapshot::OpenManifest(text, *options_.key).value();
      entry.key = options_.key;
    }
    return entry;
  }

  void Archive() {
    bool done = false;
    // A compaction may have removed the last change, for which the archiver then waits.
    int polls_left = 500;
    const archive::ArchiverHooks hooks{
        [&](std::chrono::milliseconds) { return done || --polls_left < 0; },
        [&](const archive::ArchiveProgress& now) {
          done = done || now.revision >= member_.revision();
        },
        [](const std::string&) {}};
    archive::ArchiveOptions options;
    options.interval = std::chrono::milliseconds(100);
    options.segment_bytes = 100 + random_.Below(2000);
    options.key = options_.key;
    options.find_key = FindTheKey();
    const Status run = archive::Archiver(*client_, store_, clock_, options, hooks).Run();
    ASSERT_TRUE(run.ok()) << run.error().message;
  }

  archive::FindKey FindTheKey() const {
    return [this](const std::string&, std::string_view) -> Result<codec::SealKey> {
      return *options_.key;
    };
  }

  Status Compare(std::int64_t revision, const std::vector<snapshot::Entry>& entries,
                 const std::vector<archive::ArchiveLine>& lines) {
    archive::RestorePlan plan =
        TRY(archive::ChooseRestorePlan({entries, lines}, {.revision = revision}));
    plan.backup = WithKey(plan.backup);
    const snapshot::Entry entry = plan.backup;
    const auto later = TRY(restore::ArchivedHistory::Open(store_, std::move(plan),
                                                          {.revision = revision}, FindTheKey()));
    offline::RestoreOptions options;
    options.data_directory = "data";
    options.later = later.get();
    TRY(io::RemoveTree(disk_, "data"));
    TRY(restore::Restore(store_, entry, disk_, options, false, Ignore));
    const Seen& seen = seen_.at(revision);
    const auto hash = TRY(offline::HashKvOfFile(disk_, "data/member/snap/db", Revision{revision},
                                                seen.hash.compact_revision));
    EXPECT_EQ(hash.hash, seen.hash.hash);
    const auto content = TRY(offline::ContentHashOfFile(disk_, "data/member/snap/db"));
    const auto verified =
        TRY(restore::Verify(store_, entry, disk_, "scratch", false, Ignore, {later.get(), true}));
    EXPECT_EQ(verified.content_hash, content);
    EXPECT_EQ(verified.later_hash,
              offline::HashKvOfFile(disk_, "data/member/snap/db", Revision{revision})->hash);
    const auto restarted = TRY(StartRestored(disk_, "data"));
    EXPECT_EQ(restarted->Content(), seen.content);
    TRY(SaveAgain(*restarted));
    return CompareBumped(entry, options, content);
  }

  // The gaps that a restore leaves in the revisions must not look like an incomplete snapshot.
  Status SaveAgain(InProcessMember& restored) {
    sim::Disk disk(1);
    objectstore::DirectoryStore store(disk, "store");
    TRY(snapshot::Save(*restored.client(), store, {}, clock_.WallNow(), Ignore));
    return {};
  }

  // A cluster restored to this state starts at higher revisions, and is compared with the content
  // hash from a test restore of the same state.
  Status CompareBumped(const snapshot::Entry& entry, offline::RestoreOptions options,
                       std::uint32_t content) {
    // Only a sample, because this needs the real disk.
    if (random_.Chance(80)) TRY(CompareFormats(store_, entry, options));
    options.bump_revision = 1000;
    options.mark_compacted = true;
    if (random_.Chance(80)) TRY(CompareFormats(store_, entry, options));
    TRY(io::RemoveTree(disk_, "data"));
    TRY(restore::Restore(store_, entry, disk_, options, false, Ignore));
    EXPECT_EQ(TRY(offline::ContentHashOfFile(disk_, "data/member/snap/db")), content);
    const auto bumped = TRY(StartRestored(disk_, "data"));
    const std::int64_t begin = bumped->revision();
    EXPECT_EQ(bumped->compact_revision(), begin);
    EXPECT_EQ(bumped->HashAt(begin).hash, HashKvOfRestored(content, begin));
    TRY(SaveAgain(*bumped));
    bumped->Maintain(10'000);
    EXPECT_EQ(bumped->HashAt(begin).hash, HashKvOfRestored(content, begin));
    return {};
  }

  sim::Prng random_;
  sim::Disk disk_;
  StepClock clock_;
  objectstore::DirectoryStore store_{disk_, "store"};
  InProcessMember member_;
  RandomChanges changes_{member_, random_};
  std::unique_ptr<etcdclient::Client> client_ = member_.client();
  snapshot::SaveOptions options_;
  std::map<std::int64_t, Seen> seen_;
};

TEST(RandomDatabasesTest, ARestoredBackupEqualsItsSource) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t runs = test::EnvNumber("QUORATE_RUNS", 50);
  for (std::uint64_t seed = first; seed < first + runs; ++seed) {
    RandomDatabase(seed).CheckBackup();
    ASSERT_FALSE(HasFailure()) << test::ReplayHint(seed);
  }
}

TEST(RandomDatabasesTest, EveryArchivedRevisionRestoresToItsRecordedState) {
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t runs = test::EnvNumber("QUORATE_RUNS", 50) / 10 + 1;
  std::size_t compared = 0;
  for (std::uint64_t seed = first; seed < first + runs; ++seed) {
    compared += RandomDatabase(seed).CheckArchive(10);
    ASSERT_FALSE(HasFailure()) << test::ReplayHint(seed);
  }
  EXPECT_GT(compared, runs * 5);
  std::printf("%zu revisions compared\n", compared);
}

}  // namespace
}  // namespace quorate::backup
