// Arguments reach the command unchanged, and select the same command as in etcd's tools.
#include "ctl/cli/command_line.h"

#include <gmock/gmock.h>

#include <random>

namespace quorate::ctl {
namespace {

using Words = std::vector<std::string>;

// A small program with every kind of flag.
class CommandLineTest : public testing::Test {
 protected:
  CommandLineTest() {
    const auto runs = [](cli::Session&) { return cli::Exit::Ok(); };
    program_.flags = {{"write-out", &format_, "", 'w'}, {"endpoints", &list_, ""}};
    cli::Command put{
        .name = "put", .arguments = "<key> [value]", .summary = "Puts", .words = &words_};
    put.flags = {{"prev-kv", &on_, "", 'p'}, {"rev", &number_, ""}, {"wait", &wait_, ""}};
    put.run = runs;
    cli::Command watch{.name = "watch", .words = &words_, .after_dashes = &after_, .run = runs};
    cli::Command lease{.name = "lease", .summary = "Leases"};
    lease.commands = {{.name = "grant", .summary = "Creates leases", .words = &words_, .run = runs},
                      {.name = "list", .words = &words_, .run = runs},
                      {.name = "length", .run = runs, .no_abbreviation = true}};
    program_.commands = {put, watch, lease, {.name = "purge", .run = runs}, {.name = cli::kHelp}};
  }

  // Returns the command path and its arguments, or the first line of the error.
  std::string Read(const Words& words) {
    words_.clear();
    after_.reset();
    const auto parsed = cli::ParseCommandLine(program_, words);
    if (!parsed.ok()) return parsed.error().message.substr(0, parsed.error().message.find('\n'));
    std::string text = parsed->help ? "help:" : "";
    for (const cli::Command* command : parsed->path) text += " " + command->name;
    for (const auto& word : words_) text += " <" + word + ">";
    return text;
  }

  cli::Command program_{.name = "ctl"};
  std::string format_ = "simple";
  Words list_ = {"default"};
  bool on_ = false;
  std::int64_t number_ = 0;
  std::chrono::nanoseconds wait_{0};
  Words words_;
  std::optional<Words> after_;
};

// Regression: etcdctl del '[a,z]' deleted every key from a to z, because the parser split arguments
// in brackets.
TEST_F(CommandLineTest, ArgumentsAreNeverSplitOrUnquoted) {
  const Words odd = {"[a,z]",    "[]",      "[a",    "{}",      "\"a b\"", "'x'",  "a,b",
                     "%%",       "@file",   "/flag", "a=b",     "\\n",     "a\nb", "",
                     " ",        "-",       "$HOME", "~",       "*",       "#",    ";",
                     "\xff\xfe", "`x`",     "a\\ b", "[[1,2]]", "true",    "0x10", "+1",
                     "<key>",    "(\"a\")", "null",  "a:b",     "\t",      "/h",   "??"};
  for (const auto& word : odd) {
    EXPECT_EQ(Read({"put", word, "[\"a\",\"b\"]"}), " ctl put <" + word + "> <[\"a\",\"b\"]>");
    const std::string shown = " <" + word + ">";
    EXPECT_EQ(Read({"put", "--", word, word}), (" ctl put" + shown).append(shown));
    EXPECT_EQ(Read({"put", "--write-out", word, "k"}), " ctl put <k>");
    EXPECT_EQ(format_, word);
    EXPECT_EQ(Read({"put", "--write-out=" + word, "k"}), " ctl put <k>");
    EXPECT_EQ(format_, word);
  }
}

// The same holds for random arguments.
TEST_F(CommandLineTest, RandomArgumentsArePassedUnchanged) {
  std::mt19937 random(7);  // NOLINT: a fixed seed replays
  const std::string letters = "[]{}()\"'`\\,;:=-+%@/$#!*? \t\n\rab01\xc3\xa9\xff";
  for (int round = 0; round < 20000; ++round) {
    Words typed;
    for (auto words = random() % 4; words-- > 0;) {
      std::string word;
      for (auto left = random() % 9; left-- > 0;) word += letters[random() % letters.size()];
      typed.push_back(word);
    }
    Words line = {"put", "--"};
    line.insert(line.end(), typed.begin(), typed.end());
    Read(line);
    ASSERT_EQ(words_, typed);
    if (typed.empty() || typed[0].starts_with('-')) continue;
    Read({"put", typed[0]});
    ASSERT_EQ(words_, Words{typed[0]});
  }
}

TEST_F(CommandLineTest, FlagsMayAppearAnywhereBeforeTheDoubleDash) {
  EXPECT_EQ(Read({"-w", "json", "put", "k", "--prev-kv", "v", "--rev=0x10"}), " ctl put <k> <v>");
  EXPECT_EQ(format_, "json");
  EXPECT_TRUE(on_);
  EXPECT_EQ(number_, 16);
  EXPECT_EQ(Read({"--rev", "3", "put", "k"}), " ctl put <k>");
  EXPECT_EQ(Read({"put", "k", "--", "--rev", "-w"}), " ctl put <k> <--rev> <-w>");
  EXPECT_EQ(Read({"put", "-pw=table", "k"}), " ctl put <k>");
  EXPECT_EQ(format_, "table");
  EXPECT_EQ(Read({"put", "-pwfields", "--prev-kv=false", "--wait", "1m"}), " ctl put");
  EXPECT_EQ(format_, "fields");
  EXPECT_FALSE(on_);
  EXPECT_EQ(wait_, std::chrono::minutes(1));
}

TEST_F(CommandLineTest, ARepeatedFlagOverridesAndAListAccumulates) {
  Read({"put", "--rev=1", "--endpoints=a,b", "--rev", "2", "--endpoints", "c"});
  EXPECT_EQ(number_, 2);
  EXPECT_EQ(list_, (Words{"a", "b", "c"}));
}

TEST_F(CommandLineTest, AUniquePrefixSelectsACommand) {
  EXPECT_EQ(Read({"w", "k"}), " ctl watch <k>");
  EXPECT_EQ(Read({"le", "gr", "60"}), " ctl lease grant <60>");
  EXPECT_EQ(Read({"put", "k"}), " ctl put <k>");
  EXPECT_EQ(Read({"pu", "k"}), "unknown command \"pu\" for \"ctl\"");
  EXPECT_EQ(Read({"lease", "l"}), " ctl lease list");
  EXPECT_EQ(Read({"lease", "length"}), " ctl lease length");
  EXPECT_EQ(cli::ParseCommandLine(program_, {"puy"}).error().message,
            "unknown command \"puy\" for \"ctl\"\n\nDid you mean this?\n\tput\n\n"
            "Run 'ctl --help' for usage.");
}

TEST_F(CommandLineTest, ArgumentsAfterTheDoubleDashCanBePassedToAProgram) {
  EXPECT_EQ(Read({"watch", "k", "--", "sh", "-c", "x"}), " ctl watch <k>");
  EXPECT_EQ(after_, (Words{"sh", "-c", "x"}));
}

TEST_F(CommandLineTest, ErrorsMatchEtcdctl) {
  EXPECT_EQ(Read({"put", "--nosuch"}), "unknown flag: --nosuch");
  EXPECT_EQ(Read({"put", "k", "-v"}), "unknown shorthand flag: 'v' in -v");
  EXPECT_EQ(Read({"lease", "--ttl", "grant", "60"}), "unknown flag: --ttl");
  EXPECT_EQ(Read({"lease", "grnt", "60"}), "unknown command \"grnt\" for \"ctl lease\"");
  EXPECT_EQ(Read({"put", "---x"}), "bad flag syntax: ---x");
  EXPECT_EQ(Read({"put", "--rev"}), "flag needs an argument: --rev");
  EXPECT_EQ(Read({"put", "-w"}), "flag needs an argument: 'w' in -w");
  EXPECT_EQ(Read({"put", "--rev=x"}),
            "invalid argument \"x\" for \"--rev\" flag: strconv.ParseInt: parsing \"x\": invalid "
            "syntax");
  EXPECT_EQ(Read({"put", "--prev-kv=x"}),
            "invalid argument \"x\" for \"-p, --prev-kv\" flag: strconv.ParseBool: parsing \"x\": "
            "invalid syntax");
}

TEST_F(CommandLineTest, EveryCommandHasHelp) {
  EXPECT_EQ(Read({"help", "le", "grant"}), "help: ctl lease grant");
  EXPECT_EQ(Read({"lease"}), "help: ctl lease");
  EXPECT_EQ(Read({"put", "--help"}), "help: ctl put");
  EXPECT_EQ(Read({"put", "-h"}), "help: ctl put");
  EXPECT_EQ(Read({}), "help: ctl");
  const std::string help = cli::Help(cli::ParseCommandLine(program_, {"put", "-h"})->path);
  EXPECT_THAT(help, testing::StartsWith("Puts\n\nUsage:\n  ctl put <key> [value] [flags]\n"));
  EXPECT_THAT(help, testing::HasSubstr("\n  -w, --write-out TEXT  "));
}

}  // namespace
}  // namespace quorate::ctl
