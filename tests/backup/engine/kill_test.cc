// quoratectl is killed before or after each call to the store. Every listed backup can then be
// restored, the next run of the same command succeeds, and no garbage stays forever.
//
// QUORATE_RUNS=100 covers every call of every command. QUORATE_SEED=N sets the first run.
#include <gmock/gmock.h>
#include <signal.h>

#include <thread>

#include "backup/objectstore/s3_store.h"
#include "backup/snapshot/catalog.h"
#include "backup/snapshot/fetch.h"
#include "backup/snapshot/incomplete_backups.h"
#include "foundation/io/real_clock.h"
#include "foundation/io/real_disk.h"
#include "tests/backup/engine/no_progress.h"
#include "tests/peers/etcd.h"
#include "tests/peers/faulty_proxy.h"
#include "tests/peers/minio.h"
#include "tests/support/env_number.h"
#include "tests/support/root.h"
#include "tests/support/seed.h"

namespace quorate::backup {
namespace {

using test::FaultyProxy;
using test::MinioServer;
using Kind = FaultyProxy::Kind;

constexpr int kCalls = 10;  // at least as many as any of the commands makes

class KillTest : public testing::Test {
 protected:
  void SetUp() override {
    if (test::Part("minio").empty()) FAIL() << test::kNoMinio;
    minio_ = std::make_unique<MinioServer>(test::Part("minio"));
    server_ = std::make_unique<test::EtcdServer>(test::Program("quorate-server"));
    ASSERT_TRUE(minio_->AwaitReady()) << minio_->Log();
    ASSERT_TRUE(server_->AwaitHealthy()) << server_->Log();
    proxy_ = std::make_unique<FaultyProxy>(minio_->endpoint(), nullptr);
  }

  void BeginRun(std::uint64_t run) {
    prefix_ = "r" + std::to_string(run);
    objectstore::S3Options options;
    options.bucket = MinioServer::kBucket;
    options.prefix = prefix_;
    options.endpoint = minio_->endpoint();
    options.access_key_id = MinioServer::kAccessKey;
    options.secret_access_key = MinioServer::kSecretKey;
    store_ = objectstore::MakeS3Store(options).value();
    const auto saved = test::RunCommand(Words("save"), "", Variables());
    ASSERT_EQ(saved.exit, 0) << saved.err;
    location_ = snapshot::List(*store_, "")->front().location;
  }

  std::vector<std::string> Words(const std::string& command) const {
    if (command == "direct restore") {
      std::vector<std::string> words = Words("restore");
      words.emplace_back("--database-format=quorate");
      return words;
    }
    std::vector<std::string> words = {
        test::Program("quoratectl"),       "--endpoints=" + server_->endpoint(), "backup", command,
        "--store=s3://backups/" + prefix_, "--s3-endpoint=" + proxy_->endpoint()};
    const auto add = [&](std::initializer_list<std::string> more) {
      words.insert(words.end(), more);
    };
    if (command == "save") add({"--cluster-name=db", "--cluster-uid=u"});
    if (command == "delete") add({location_});
    if (command == "restore") add({location_, "--data-dir=" + Data(), "--skip-existing"});
    if (command == "copy") {
      add({location_, "--to=s3://backups/" + prefix_ + "/copy",
           "--to-s3-endpoint=" + proxy_->endpoint()});
    }
    return words;
  }
  std::string Data() const { return scratch_.path() + "/" + prefix_; }
  static std::map<std::string, std::string> Variables() {
    return {{"AWS_ACCESS_KEY_ID", MinioServer::kAccessKey},
            {"AWS_SECRET_ACCESS_KEY", MinioServer::kSecretKey}};
  }

  // after: kills the process once the store has executed the call.
  void KillAt(const std::string& command, int call, bool after) {
    std::atomic<test::ChildProcess*> victim = nullptr;
    const auto kill_victim = [&] {
      while (victim == nullptr) std::this_thread::yield();
      victim.load()->Signal(SIGKILL);
    };
    proxy_->SetChoice([&](int number, const std::string&) {
      if (number != call) return FaultyProxy::Fault{};
      if (after) return FaultyProxy::Fault{.kind = Kind::kLoseAnswer, .after = kill_victim};
      return FaultyProxy::Fault{.kind = Kind::kLoseRequest, .before = kill_victim};
    });
    test::ChildProcess process(Words(command), scratch_.path() + "/log", Variables());
    victim = &process;
    process.Wait();
    proxy_->SetChoice(nullptr);
  }

  void ExpectOnlyGoodBackups() {
    const auto entries = snapshot::List(*store_, "").value();
    for (const snapshot::Entry& entry : entries) {
      const Status good =
          snapshot::Fetch(*store_, entry, disk_, scratch_.path() + "/fetched", Ignore);
      EXPECT_TRUE(good.ok()) << good.error().message;
    }
  }
  void ExpectNoGarbage() {
    const auto later = clock_.WallNow() + std::chrono::hours(25);
    for (const std::string folder : {"db/u", "copy/db/u"}) {
      EXPECT_TRUE(snapshot::DeleteIncompleteBackups(*store_, folder, later).ok());
    }
    EXPECT_EQ(store_->List("").value().size(), 2 * snapshot::List(*store_, "")->size());
  }

  test::ScratchDirectory scratch_;
  io::RealDisk disk_;
  io::RealClock clock_;
  std::unique_ptr<MinioServer> minio_;
  std::unique_ptr<test::EtcdServer> server_;
  std::unique_ptr<FaultyProxy> proxy_;
  std::unique_ptr<objectstore::ObjectStore> store_;
  std::string prefix_;
  std::string location_;
};

TEST_F(KillTest, TheNextRunSucceedsAndLeavesNoGarbage) {
  const std::vector<std::string> commands = {"save", "copy", "restore", "direct restore", "delete"};
  const std::uint64_t first = test::FirstSeed();
  const std::uint64_t runs = test::EnvNumber("QUORATE_RUNS", 14);
  for (std::uint64_t run = first; run < first + runs && !HasFailure(); ++run) {
    const std::uint64_t choice = run * 27 % (commands.size() * 2 * kCalls);  // all, in mixed order
    const std::string& command = commands[choice % commands.size()];
    const int call = 1 + static_cast<int>(choice / commands.size() / 2);
    const bool after = choice / commands.size() % 2 == 1;
    const testing::ScopedTrace trace(__FILE__, __LINE__,
                                     command + " killed " + (after ? "after" : "before") +
                                         " call " + std::to_string(call) + "; " +
                                         test::ReplayHint(run));
    BeginRun(run);
    KillAt(command, call, after);
    ExpectOnlyGoodBackups();
    const auto again = test::RunCommand(Words(command), "", Variables());
    EXPECT_EQ(again.exit, 0) << again.err;
    if (command.ends_with("restore")) {
      EXPECT_THAT(disk_.List(Data()).value(), testing::ElementsAre("member"));
      const auto verified = test::RunCommand({test::Program("quoratectl"), "verify", Data()});
      EXPECT_EQ(verified.exit, 0) << verified.out;
    }
    ExpectOnlyGoodBackups();
    ExpectNoGarbage();
  }
}

}  // namespace
}  // namespace quorate::backup
