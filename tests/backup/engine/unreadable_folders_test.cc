// `backup catalog` failed on a shared volume with a directory that it may not read.
#include <gmock/gmock.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include "foundation/io/real_disk.h"
#include "tests/backup/engine/resolver_fixture.h"
#include "tests/peers/process.h"

namespace quorate::backup {
namespace {

class UnreadableFoldersTest : public ResolverTest {
 protected:
  // Root may read every directory, so it accesses files as the pods' user here.
  void SetUp() override {
    ResolverTest::SetUp();
    ASSERT_EQ(chmod(volume_.path().c_str(), 0777), 0);
    setfsuid(65532);
    if (!disk_.List(volume_.path()).ok())
      GTEST_SKIP() << "skipped: only root can reach " << volume_.path();
    objectstore::DirectoryStore store(disk_, volume_.path());
    for (const auto& [key, bytes] : world_.bucket.objects) store.Put(key, bytes).value();
  }
  void TearDown() override {
    for (const std::string& path : locked_) chmod(path.c_str(), 0700);
    setfsuid(geteuid());
  }
  void Lock(const std::string& folder, mode_t mode = 0) {
    const std::string& path = locked_.emplace_back(volume_.path() + "/" + folder);
    ASSERT_TRUE(disk_.MakeDirectories(path + "/inside").ok());
    ASSERT_EQ(chmod(path.c_str(), mode), 0);
  }
  int Run(std::vector<std::string> words) {
    out_.str("");
    ctl::cli::Session session({world_.clock,
                               disk_,
                               out_,
                               out_,
                               err_,
                               false,
                               {},
                               {},
                               [](const std::string&) { return std::optional<std::string>(); },
                               [](std::chrono::milliseconds) { return false; }},
                              "quoratectl");
    const ctl::cli::Command program{.commands = {ctl::backup_commands::BackupCommands()}};
    words.insert(words.begin(), "backup");
    words.push_back("--store=dir://" + volume_.path());
    return ctl::cli::ParseCommandLine(program, words)->path.back()->run(session).code;
  }

  const test::ScratchDirectory volume_;
  io::RealDisk disk_;
  std::vector<std::string> locked_;
  std::stringstream out_;
  std::stringstream err_;
};

TEST_F(UnreadableFoldersTest, TheCatalogListsWhatItCanReadAndNamesTheRest) {
  Lock("lost+found");
  ASSERT_EQ(Run({"catalog"}), 0);
  const std::string whole = out_.str();
  EXPECT_THAT(whole, testing::Not(testing::HasSubstr("unreadable")));
  Lock("tenant");
  Lock("ns/other", 0400);
  ASSERT_EQ(Run({"catalog"}), 0);
  const std::size_t ranges = whole.find(R"("ranges":[{)");
  EXPECT_THAT(out_.str(), testing::HasSubstr(whole.substr(ranges, whole.size() - ranges - 2)));
  EXPECT_THAT(out_.str(), testing::HasSubstr(R"({"location":")" + base_));
  EXPECT_THAT(out_.str(), testing::HasSubstr(R"("unreadable":["ns/other","tenant"])"));
  EXPECT_THAT(out_.str(), testing::HasSubstr(R"({"location":"tenant","problem":"the folder)"));
  EXPECT_THAT(err_.str(), testing::HasSubstr("any backups in tenant are not listed"));
  EXPECT_NE(Run({"catalog", "tenant"}), 0);
  EXPECT_EQ(Run({"resolve", "ns/db"}), 0) << "the other folders do not matter";
}

TEST_F(UnreadableFoldersTest, NoRestoreOrDeletionTakesAnUnreadableFolderForEmpty) {
  const std::vector<std::vector<std::string>> commands = {
      {"resolve", "ns/db"},
      {"verify", "ns/db/latest", "--checksum-only"},
      {"retain", "ns/db", "--keep-last=1"}};
  for (const auto& words : commands) EXPECT_EQ(Run(words), 0) << words[0];
  Lock("ns/db/newer-uid");
  for (const auto& words : commands) EXPECT_NE(Run(words), 0) << words[0];
}

}  // namespace
}  // namespace quorate::backup
