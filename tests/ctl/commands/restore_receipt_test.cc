// The receipt that records in a backup store that an EtcdRestore was approved.
#include "ctl/backup_commands/restore_receipt.h"

#include <gmock/gmock.h>

#include <map>
#include <sstream>

#include "backup/contract/contract.h"
#include "foundation/base/bytes.h"
#include "tests/sim/clock.h"
#include "tests/sim/disk.h"

namespace quorate::ctl {
namespace {

using ::testing::HasSubstr;

class RestoreReceiptTest : public testing::Test {
 protected:
  static constexpr const char* kPlainReport = "{\"ok\":true}\n";

  void SetUp() override {
    flags_.store.store = "dir:///store";
    flags_.report = "/store/report";
    ASSERT_TRUE(disk_.MakeDirectories("/store").ok());
  }
  // The report of a run for the EtcdRestore with this UID.
  std::string ReportFor(const std::string& uid, bool approved) {
    variables_ = {{backup_contract::kRestoreReceiptVariable, "db/a/restores/back.json"},
                  {backup_contract::kRestoreUidVariable, uid}};
    if (approved) variables_[backup_contract::kRestoreApprovedVariable] = "true";
    backup_commands::BackupRun run(session_, flags_);
    const auto store = run.OpenStore();
    if (!store.ok()) return store.error().message;
    static_cast<void>(backup_commands::DoneWithReceipt(run, session_, **store, kPlainReport));
    const auto report = backup::objectstore::Get(**store, "report", 4096);
    return report.ok() ? *report : report.error().message;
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

TEST_F(RestoreReceiptTest, OnlyARecreatedRestoreSeesTheReceipt) {
  EXPECT_EQ(ReportFor("never-approved", false), kPlainReport);
  EXPECT_EQ(ReportFor("first", true), kPlainReport);
  EXPECT_EQ(ReportFor("first", true), kPlainReport) << "its own receipt";
  const std::string with_receipt = ReportFor("copy", true);
  EXPECT_THAT(with_receipt, HasSubstr(R"("ok":true,"restoredAt":"2023-)"));
  clock_.Advance(std::chrono::hours(1));
  EXPECT_EQ(ReportFor("copy", true), with_receipt) << "it is written once";
}

TEST_F(RestoreReceiptTest, AStoreThatRefusesTheReceiptDoesNotFailTheRestore) {
  ASSERT_TRUE(disk_.MakeDirectories("/store/db/a").ok());
  ASSERT_TRUE(io::WriteFile(disk_, "/store/db/a/restores", AsBytes("not a directory")).ok());
  EXPECT_EQ(ReportFor("first", true), kPlainReport);
  EXPECT_THAT(err_.str(), HasSubstr("this restore cannot be recorded"));
}

}  // namespace
}  // namespace quorate::ctl
