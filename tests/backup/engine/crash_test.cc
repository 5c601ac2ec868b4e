// The process or machine crashes at each write to a directory store. The next run succeeds and
// leaves no garbage.
#include <gmock/gmock.h>

#include "backup/objectstore/directory_store.h"
#include "backup/restore/restore.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/fetch.h"
#include "backup/snapshot/incomplete_backups.h"
#include "backup/snapshot/save.h"
#include "tests/backup/engine/in_process_member.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/sim/disk.h"

namespace quorate::backup {
namespace {

class CrashTest : public testing::TestWithParam<bool> {
 protected:
  CrashTest() { RandomChanges(member_, random_).Make(30); }

  // The process was killed, or the whole machine lost its power.
  void Stop() { GetParam() ? disk_->Crash() : disk_->Kill(); }

  void Begin(std::uint64_t seed) {
    store_.reset();
    disk_ = std::make_unique<sim::Disk>(seed);
    store_ = std::make_unique<objectstore::DirectoryStore>(*disk_, "store");
  }
  Status SaveOne() {
    const std::chrono::system_clock::time_point now(std::chrono::hours(490'000) +
                                                    std::chrono::seconds(++saves_));
    return TRY(snapshot::Save(*client_, *store_, {.cluster_name = "db"}, now, Ignore))
                   .location.empty()
               ? Status(Error{Code::kUnknown, "no location"})
               : Status();
  }
  void ExpectOnlyGoodBackups(std::size_t least) {
    const auto entries = snapshot::List(*store_, "").value();
    EXPECT_GE(entries.size(), least);
    for (const snapshot::Entry& entry : entries) {
      const Status good = snapshot::Fetch(*store_, entry, *disk_, "fetched", Ignore);
      EXPECT_TRUE(good.ok()) << good.error().message;
    }
  }
  std::size_t FilesBelow(const std::string& path) {
    std::size_t files = 0;
    const auto names = disk_->List(path).value();
    for (const std::string& name : names) {
      const std::string inner = io::JoinPath(path, name);
      files += disk_->Stat(inner)->directory ? FilesBelow(inner) : 1;
    }
    return files;
  }

  sim::Prng random_{5};
  InProcessMember member_;
  std::unique_ptr<etcdclient::Client> client_ = member_.client();
  std::unique_ptr<sim::Disk> disk_;
  std::unique_ptr<objectstore::DirectoryStore> store_;
  int saves_ = 0;
};

INSTANTIATE_TEST_SUITE_P(By, CrashTest, testing::Bool(), [](const auto& power) {
  return power.param ? std::string("PowerLoss") : std::string("Kill");
});

TEST_P(CrashTest, SaveSurvivesACrashAtEveryWrite) {
  for (std::uint64_t changes = 1;; ++changes) {
    Begin(changes);
    ASSERT_TRUE(SaveOne().ok());
    disk_->StopAfter(changes);
    const bool done = SaveOne().ok();
    Stop();
    ExpectOnlyGoodBackups(done ? 2 : 1);
    const Status next = SaveOne();
    EXPECT_TRUE(next.ok()) << next.error().message;
    ExpectOnlyGoodBackups(done ? 3 : 2);
    EXPECT_EQ(FilesBelow("store"), 2 * snapshot::List(*store_, "")->size())
        << "stopped at " << changes;
    if (done || HasFailure()) break;
  }
}

TEST_P(CrashTest, DeleteSurvivesACrashAtEveryWrite) {
  for (std::uint64_t changes = 1;; ++changes) {
    Begin(changes);
    ASSERT_TRUE(SaveOne().ok() && SaveOne().ok());
    const std::string location = snapshot::List(*store_, "")->front().location;
    disk_->StopAfter(changes);
    const bool done = snapshot::Delete(*store_, location).ok();
    Stop();
    ExpectOnlyGoodBackups(1);
    EXPECT_TRUE(SaveOne().ok());
    EXPECT_EQ(FilesBelow("store"), 2 * snapshot::List(*store_, "")->size())
        << "stopped at " << changes;
    if (done || HasFailure()) break;
  }
}

TEST_P(CrashTest, RestoreSurvivesACrashAtEveryWrite) {
  for (std::uint64_t changes = 1;; ++changes) {
    Begin(changes);
    ASSERT_TRUE(SaveOne().ok());
    const snapshot::Entry entry = snapshot::List(*store_, "")->front();
    offline::RestoreOptions options;
    options.data_directory = "data";
    disk_->StopAfter(changes);
    const bool done = restore::Restore(*store_, entry, *disk_, options, true, Ignore).ok();
    Stop();
    const auto again = restore::Restore(*store_, entry, *disk_, options, true, Ignore);
    ASSERT_TRUE(again.ok()) << again.error().message << " after a stop at " << changes;
    EXPECT_TRUE(!done || again->existed);
    EXPECT_THAT(disk_->List("data").value(), testing::ElementsAre("member"));
    if (done || HasFailure()) break;
  }
}

}  // namespace
}  // namespace quorate::backup
