// Shell completion of partial command lines.
#include "ctl/cli/completion.h"

#include <gmock/gmock.h>

#include "ctl/cli/completion_scripts.h"

namespace quorate::ctl {
namespace {

class CompletionTest : public testing::Test {
 protected:
  CompletionTest() {
    program_.flags = {{"write-out", &format_, "the format", 'w', {"json", "simple"}},
                      {"hex", &on_, "as hexadecimal"}};
    cli::Command put{.name = "put", .summary = "Puts"};
    put.flags = {{"lease", &format_, ""}};
    cli::Command lease{.name = "lease", .summary = "Leases"};
    lease.commands = {{.name = "revoke", .summary = "Revokes"}, {.name = "grant"}};
    cli::Command script{.name = "script"};
    script.choices = {"bash", "fish"};
    program_.commands = {put, lease, script, {.name = cli::kHelp}};
  }

  // The choices, and "files" where these are offered too.
  std::string Offered(const std::vector<std::string>& words) {
    const cli::Completion completion = cli::Complete(program_, words);
    std::string text;
    for (const auto& choice : completion.choices) text += choice.text + " ";
    return text + (completion.files ? "files" : "");
  }

  cli::Command program_{.name = "ctl"};
  std::string format_;
  bool on_ = false;
};

TEST_F(CompletionTest, OffersCommandsWhereOneIsExpected) {
  EXPECT_EQ(Offered({""}), "help lease put script ");
  EXPECT_EQ(Offered({" "}), "help lease put script ") << "PowerShell's empty word";
  EXPECT_EQ(Offered({"le"}), "lease ");
  EXPECT_EQ(Offered({"lease", ""}), "grant revoke ");
  EXPECT_EQ(Offered({"--hex", "-w", "json", "lea", "r"}), "revoke ");
  EXPECT_EQ(Offered({"help", "lease", "g"}), "grant ");
  EXPECT_EQ(Offered({"nosuch", ""}), "");
  EXPECT_EQ(Offered({}), "help lease put script ");
}

TEST_F(CompletionTest, OffersLocalAndGlobalFlags) {
  EXPECT_EQ(Offered({"put", "k", "--"}), "--write-out --hex --lease ");
  EXPECT_EQ(Offered({"put", "--l"}), "--lease ");
  EXPECT_EQ(Offered({"lease", "--l"}), "");
  EXPECT_EQ(Offered({"put", "--", "--l"}), "files") << "after the dashes there are no flags";
}

TEST_F(CompletionTest, AFlagsValueIsOneOfItsChoicesOrAFile) {
  EXPECT_EQ(Offered({"put", "--write-out", ""}), "json simple ");
  EXPECT_EQ(Offered({"put", "-w", "s"}), "simple ");
  EXPECT_EQ(Offered({"put", "--write-out=j"}), "json ");
  EXPECT_EQ(Offered({"put", "--lease", ""}), "files");
  EXPECT_EQ(Offered({"put", "--lease", "1", ""}), "files");
}

TEST_F(CompletionTest, OnlyTheFirstWordHasChoices) {
  EXPECT_EQ(Offered({"script", "f"}), "fish ");
  EXPECT_EQ(Offered({"script", "fish", ""}), "files");
}

TEST_F(CompletionTest, EachShellHasAScriptForTheProgramsName) {
  for (const char* shell : {"bash", "zsh", "fish", "powershell"}) {
    const std::string script = cli::CompletionScript(shell, "etcdutl").value();
    EXPECT_THAT(script, testing::HasSubstr(std::string("# ") + shell + " completion for etcdutl"));
    EXPECT_THAT(script, testing::Not(testing::HasSubstr("PROGRAM")));
  }
  EXPECT_EQ(cli::CompletionScript("sh", "etcdutl"), std::nullopt);
}

}  // namespace
}  // namespace quorate::ctl
