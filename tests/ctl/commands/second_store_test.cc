// A backup was copied to a second store, and then the first store was lost.
#include "ctl/backup_commands/second_store.h"

#include <gmock/gmock.h>

#include <map>
#include <sstream>

#include "backup/snapshot/archive_time.h"
#include "foundation/base/bytes.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"

namespace quorate::ctl {
namespace {

class SecondStoreTest : public testing::Test {
 protected:
  void SetUp() override {
    flags_.store.store = "dir:///first";
    flags_.words = {"db/b"};
    variables_ = {
        {backup_contract::kSecondStoreVariable, "--to=dir:///second|--to-upload-limit=10"}};
  }
  void PutBackup(const std::string& store) {
    ASSERT_TRUE(disk_.MakeDirectories(store + "/db/b").ok());
    ASSERT_TRUE(io::WriteFile(disk_, store + "/db/b/manifest.json", AsBytes("{}")).ok());
  }
  // "first", the address of the second store, or the error.
  std::string Found() {
    backup_commands::BackupRun run(session_, flags_);
    const auto found = backup_commands::FindStoreOf(run, session_, flags_);
    if (!found.ok()) return found.error().message;
    return found->copy.empty() ? "first" : found->copy;
  }

  sim::Clock clock_;
  sim::Disk disk_{1};
  std::istringstream in_;
  std::ostringstream out_;
  std::ostringstream err_;
  std::map<std::string, std::string> variables_;
  backup_commands::BackupFlags flags_;
  cli::Session session_{
      {clock_, disk_, in_, out_, err_, false, [](const std::string&) { return ""; },
       [](const auto&, const auto&) { return 0; },
       [this](const std::string& name) -> std::optional<std::string> {
         const auto found = variables_.find(name);
         return found == variables_.end() ? std::nullopt : std::optional(found->second);
       },
       [](std::chrono::milliseconds) { return false; }},
      "quoratectl"};
};

TEST_F(SecondStoreTest, TheCopyIsReadOnlyIfTheFirstStoreLacksTheBackup) {
  PutBackup("/second");
  EXPECT_EQ(Found(), "dir:///second");
  EXPECT_THAT(err_.str(), testing::HasSubstr("its copy in dir:///second is used"));
  PutBackup("/first");
  EXPECT_EQ(Found(), "first");
}

TEST_F(SecondStoreTest, ABackupThatNoStoreHasIsLookedForInTheFirst) {
  EXPECT_EQ(Found(), "first");
}

// The first store may recover soon.
TEST_F(SecondStoreTest, WaitsForAnUnreachableStore) {
  PutBackup("/second");
  flags_.store.store = "azure://account/container";  // without credentials
  const auto after =
      std::chrono::floor<std::chrono::milliseconds>(clock_.WallNow()) + std::chrono::minutes(5);
  variables_[backup_contract::kSecondStoreAfterVariable] = backup::snapshot::ToText(after);
  EXPECT_THAT(Found(), testing::HasSubstr("; from " + backup::snapshot::ToText(after) +
                                          " on, the copy in dir:///second is used"));
  clock_.Advance(std::chrono::minutes(6));
  EXPECT_EQ(Found(), "dir:///second");
}

// An object in an archive tier has properties, but cannot be read.
TEST_F(SecondStoreTest, TheCopyIsReadIfTheOriginalIsUnreadable) {
  PutBackup("/first");
  PutBackup("/second");
  disk_.Inject({.operation = sim::Operation::kRead,
                .path_part = "/first/",
                .code = Code::kPermissionDenied,
                .forever = true});
  variables_[backup_contract::kSecondStoreAfterVariable] = "2020-01-01T00:00:00Z";
  EXPECT_EQ(Found(), "dir:///second");
}

TEST_F(SecondStoreTest, TheVariableNamesTheStoreOfAnArchiveToo) {
  const auto named = backup_commands::OpenSecondStore(session_, flags_);
  ASSERT_TRUE(named.ok()) << named.error().message;
  EXPECT_EQ(named->store->AddressOf("x"), "dir:///second/x");
  EXPECT_EQ(named->upload_limit, "10");
  variables_.clear();
  EXPECT_EQ(backup_commands::OpenSecondStore(session_, flags_)->store, nullptr);
}

}  // namespace
}  // namespace quorate::ctl
