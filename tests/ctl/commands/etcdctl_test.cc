// Our etcdctl against etcd's own: the same commands against two fresh servers with the same ids;
// exit code, standard output and error lines must be equal byte for byte.
#include <gmock/gmock.h>

#include <filesystem>

#include "tests/ctl/commands/masks.h"
#include "tests/peers/etcd.h"
#include "tests/support/root.h"

namespace quorate {
namespace {

using test::CommandResult;
using test::EtcdServer;
using test::Part;
using test::RunCommand;

struct Line {
  std::vector<std::string> words;
  std::string input = "";
};

const std::string kTxn =
    "mod(\"k\") > \"0\"\nvalue(\"k\") = \"v3\"\nversion(\"none\") = \"0\"\n\n"
    "put k \"new value\"\nget k\nget \"\" --prefix --limit 2\ndel k3 --prev-kv\n\nput fail 1\n\n";

// What is expected to be the same. Ids of leases and new members are drawn by the server, so later
// lines do not use them.
const std::vector<Line> kLines = {
    {{"put", "k", "v"}},
    {{"put", "k", "v2", "--prev-kv"}},
    {{"put", "k2"}, "from\nstdin"},
    {{"put", "--", "dash", "-v"}},
    {{"put", "bin", "a\tb\"\\\xff\xc3\xa9\x01"}},
    {{"put", "k", "v3", "-w", "json", "--prev-kv"}},
    {{"put", "k", "v3", "-w", "fields", "--prev-kv"}},
    {{"put", "k", "v3", "-w", "table"}},
    {{"put", "get", "member"}},
    // The command line once took words in brackets apart, and `del '[a,z]'` deleted a range.
    {{"put", "hosts", "[\"a\",\"b\"]"}},
    {{"get", "hosts"}},
    {{"put", "[k,l]", "{}"}},
    {{"del", "[k,l]"}},
    {{"txn"}, "\nput t '[\"x\",\"y\"]'\nget t\ndel [k,l]\n\n\n"},
    {{"de", "k"}},
    {{"compa", "10000"}},
    {{"snap", "save"}},
    {{"put"}},
    {{"put", "", "v"}},
    {{"put", "k", "v", "--lease=zz"}},
    {{"put", "k", "v", "--lease=123"}},
    {{"put", "k", "--ignore-value"}},
    {{"put", "nokey", "--ignore-value"}},
    {{"get", "k"}},
    {{"get", "k", "--hex"}},
    {{"get", "k", "-w", "json"}},
    {{"get", "k", "-w=json"}},
    {{"get", "k", "-w", "fields", "--hex"}},
    {{"get", "k", "-w", "protobuf"}},
    {{"get", "k", "-w", "table"}},
    {{"get", "k", "-w", "nonsense"}},
    {{"get", "bin", "-w", "fields"}},
    {{"get", "bin", "-w", "json"}},
    {{"get", "", "--prefix"}},
    {{"get", "", "--prefix", "--keys-only"}},
    {{"get", "", "--prefix", "--print-value-only"}},
    {{"get", "", "--prefix", "--count-only"}},
    {{"get", "", "--prefix", "--count-only", "-w", "fields"}},
    {{"get", "k", "--from-key", "--limit", "1", "-w", "json"}},
    {{"get", "a", "l", "--order", "DESCEND", "--sort-by=modify"}},
    {{"get", "k", "--rev", "2"}},
    {{"get", "k", "--rev", "200"}},
    {{"get", "k", "--consistency=s"}},
    {{"get", "k", "--consistency=x"}},
    {{"get", "k", "--order", "up"}},
    {{"get", "k", "--sort-by", "size"}},
    {{"get", "k", "z", "--prefix"}},
    {{"get", "k", "--prefix", "--from-key"}},
    {{"get", "k", "--keys-only", "--count-only"}},
    {{"get", "k", "--print-value-only", "-w", "json"}},
    {{"get"}},
    {{"get", "nothing"}},
    {{"get", "nothing", "-w", "json"}},
    {{"txn"}, kTxn},
    {{"txn", "-w", "json"}, kTxn},
    {{"txn", "-w", "fields"}, kTxn},
    {{"txn", "-w", "table"}, kTxn},
    {{"txn", "-i"}, "mod(\"k\") < \"0\"\n\nput k a\n\nget k\nget nothing\nput f x\ndel f2\n\n"},
    {{"txn"}, "foo\n\n\n\n"},
    {{"txn"}, "mod(\"k\") > \"x\"\n\n\n\n"},
    {{"txn"}, "\nput k\n\n\n"},
    {{"txn"}, "\nput k a\nput k b\n\n\n"},
    {{"txn", "extra"}},
    {{"lease", "timetolive", "--", "-000000000000005"}},
    {{"lease", "timetolive", "-w", "fields", "--hex", "--", "-5"}},
    {{"del", "k2", "--prev-kv"}},
    {{"del", "bin", "-w", "json", "--prev-kv"}},
    {{"del", "get", "-w", "fields", "--prev-kv"}},
    {{"del", "nothing"}},
    {{"del"}},
    {{"del", "a", "b", "c"}},
    {{"lease", "grant", "600"}},
    {{"lease", "grant", "600", "-w", "json"}},
    {{"lease", "grant"}},
    {{"lease", "grant", "x"}},
    {{"lease", "revoke", "1"}},
    {{"lease", "revoke", "zz"}},
    {{"lease", "timetolive", "1"}},
    {{"lease", "timetolive", "1", "-w", "json", "--keys"}},
    {{"lease", "timetolive", "1", "-w", "fields"}},
    {{"lease", "timetolive"}},
    {{"lease", "keep-alive", "--once", "1"}},
    {{"member", "list"}},
    {{"member", "list", "-w", "json"}},
    {{"member", "list", "-w", "json", "--hex"}},
    {{"member", "list", "-w", "fields"}},
    {{"member", "list", "-w", "table"}},
    {{"member", "add"}},
    {{"member", "add", "x"}},
    {{"member", "add", "x", "--peer-urls=foo"}},
    {{"member", "add", "x", "--peer-urls=http://127.0.0.1:1", "-w", "table", "--learner"}},
    {{"member", "update", "1"}},
    {{"member", "update", "1", "--peer-urls=http://a:1"}},
    {{"member", "promote", "1"}},
    {{"member", "remove", "1"}},
    {{"member", "remove", "zz"}},
    {{"member", "remove"}},
    {{"endpoint", "status"}},
    {{"endpoint", "status", "-w", "json"}},
    {{"endpoint", "status", "-w", "fields"}},
    {{"endpoint", "status", "-w", "table"}},
    {{"endpoint", "health"}},
    {{"endpoint", "health", "-w", "json", "--cluster"}},
    {{"endpoint", "health", "-w", "fields"}},
    {{"endpoint", "hashkv"}},
    {{"endpoint", "hashkv", "-w", "json", "--rev", "3"}},
    {{"endpoint", "hashkv", "-w", "fields"}},
    {{"endpoint", "hashkv", "-w", "table", "--cluster"}},
    {{"alarm", "list"}},
    {{"alarm", "list", "-w", "json"}},
    {{"alarm", "disarm", "-w", "json"}},
    {{"defrag"}},
    {{"move-leader"}},
    {{"move-leader", "zz"}},
    {{"move-leader", "1"}},
    {{"snapshot", "save"}},
    {{"compaction", "5"}},
    {{"compaction", "5"}},
    {{"compaction", "6", "--physical"}},
    {{"compaction"}},
    {{"compaction", "x"}},
    {{"compaction", "10000"}},
    {{"get", "k", "--rev", "2"}},
    {{"watch", "k", "--rev", "2"}},
    {{"watch", "k", "--rev", "2", "-w", "json"}},
    {{"watch"}},
    {{"watch", "-i"}, "\nfoo\nwatch\n"},
    {{"lock"}},
    {{"elect"}},
    {{"elect", "x"}},
    {{"elect", "x", "y", "-l"}},
    {{"make-mirror"}},
    {{"make-mirror", "--prefix", "a", "--dest-prefix", "b", "--no-dest-prefix", "127.0.0.1:1"}},
    {{"check", "perf", "--load", "zz"}},
    {{"__complete", "role", "gr"}},
    {{"__complete", "me"}},
    {{"__complete", "completion", ""}},
    {{"__completeNoDesc", "user", "re"}},
    {{"put", "/etcdctl-check-perf/k", "v"}},
    {{"check", "perf"}},
    {{"check", "datascale", "--load", "zz"}},
    {{"put", "/etcdctl-check-datascale/k", "v"}},
    {{"check", "datascale"}},
    {{"downgrade", "validate", "3.5"}},
    {{"downgrade", "validate", "3.5.1", "-w", "json"}},
    {{"downgrade", "validate", "3.4"}},
    {{"downgrade", "validate", "old"}},
    {{"downgrade", "cancel"}},
    {{"downgrade", "enable", "3.6"}},
    {{"downgrade", "enable", "3.5"}},  // last: a few seconds later the cluster version is lower
};

std::string Transcript(const std::string& program, const EtcdServer& etcd, const Line& line) {
  std::vector<std::string> command = {program, "--endpoints=" + etcd.endpoint()};
  command.insert(command.end(), line.words.begin(), line.words.end());
  const CommandResult result = RunCommand(command, line.input);
  return "exit " + std::to_string(result.exit) + "\n" + test::Masked(result.out) + "----\n" +
         test::Masked(test::ErrorLines(result.err));
}

bool IsStatus(const Line& line) {
  return line.words.size() > 1 && line.words[0] == "endpoint" && line.words[1] == "status";
}

std::string Shown(const Line& line) {
  std::string text = "etcdctl";
  for (const auto& word : line.words) text += " " + word;
  return text + (line.input.empty() ? "" : " <<\n" + line.input);
}

// Both tools, one after the other, each with a fresh etcd that has the same ids.
void ExpectSameTranscripts(const std::vector<Line>& lines) {
  if (Part("etcd").empty() || Part("etcdctl").empty()) FAIL() << test::kNoEtcd;
  const EtcdServer::Ports ports;
  std::vector<std::string> expected;
  {
    EtcdServer etcd(Part("etcd"), {}, ports);
    ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
    for (const auto& line : lines) expected.push_back(Transcript(Part("etcdctl"), etcd, line));
  }
  EtcdServer etcd(Part("etcd"), {}, ports);
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  for (std::size_t i = 0; i < lines.size(); ++i) {
    EXPECT_EQ(Transcript(test::Program("etcdctl"), etcd, lines[i]), expected[i]) << Shown(lines[i]);
  }
}

TEST(EtcdctlTest, EveryCommandPrintsWhatEtcdctlPrints) {
  ExpectSameTranscripts(kLines);
}

TEST(EtcdctlTest, UsersAndRolesAreManagedAsWithEtcdctl) {
  ExpectSameTranscripts({
      {{"auth", "status"}},
      {{"auth", "status", "-w", "json"}},
      {{"auth", "status", "-w", "fields"}},
      {{"auth", "enable"}},
      {{"user", "add", "root:secret"}},
      {{"user", "add", "ann", "--new-user-password", "pw:1"}},
      {{"user", "add", "cn", "--no-password", "-w", "json"}},
      {{"user", "add", "bob", "--interactive=false"}, "word\n"},
      {{"user", "add", ":x"}},
      {{"user", "add"}},
      {{"user", "add", "ann:x"}},
      {{"user", "add", "eve"}, "typed\ntyped\n"},
      {{"user", "add", "eva"}, "typed\nother\n"},
      {{"user", "add", "eva"}, "\n"},
      {{"user", "add", "blank", "--interactive=false"}, "\nword\n"},
      {{"user", "add", "eva", "--new-user-password", std::string(73, 'x')}},
      {{"user", "passwd", "eve"}, "more\nmore\n"},
      {{"user", "passwd", "ann", "--interactive=false", "-w", "fields"}, "new\n"},
      {{"role", "add", "reader"}},
      {{"role", "add", "reader"}},
      {{"role", "grant-permission", "reader", "read", "a"}},
      {{"role", "grant-permission", "reader", "readwrite", "b", "d"}},
      {{"role", "grant-permission", "reader", "write", "p/", "--prefix"}},
      {{"role", "grant-permission", "reader", "READ", "x", "--from-key"}},
      {{"role", "grant-permission", "reader", "read", "", "--prefix", "-w", "json"}},
      {{"role", "grant-permission", "reader", "see", "a"}},
      {{"role", "grant-permission", "reader", "read", "a", "b", "--prefix"}},
      {{"role", "grant-permission", "reader"}},
      {{"role", "get", "reader"}},
      {{"role", "get", "reader", "-w", "json"}},
      {{"role", "get", "reader", "-w", "fields"}},
      {{"role", "get", "nobody"}},
      {{"role", "list"}},
      {{"role", "list", "-w", "fields"}},
      {{"user", "grant-role", "ann", "reader"}},
      {{"user", "get", "ann"}},
      {{"user", "get", "ann", "--detail"}},
      {{"user", "get", "ann", "-w", "json"}},
      {{"user", "get", "ann", "-w", "fields"}},
      {{"user", "list"}},
      {{"user", "list", "-w", "json"}},
      {{"role", "revoke-permission", "reader", "a"}},
      {{"role", "revoke-permission", "reader", "b", "d"}},
      {{"role", "revoke-permission", "reader", "x", "--from-key"}},
      {{"auth", "enable"}},
      {{"role", "get", "root", "--user=root:secret"}},
      {{"get", "a", "--user=ann:new"}},
      {{"get", "p/1", "--user=ann", "--password=new"}},
      {{"get", "p/1", "--user=ann:wrong"}},
      {{"get", "p/1", "--user=nobody:x"}},
      {{"get", "p/1", "--user=cn:x"}},
      {{"get", "p/1", "--user=ann:"}},
      {{"get", "p/1", "--user=ann"}, " new \n"},
      {{"get", "p/1"}},
      {{"put", "a", "v", "--user=ann:new"}},
      {{"watch", "x", "--user=eve:more"}},
      {{"txn", "--user=ann:new"}, "\nput p/2 v\nget x\n\n\n"},
      {{"lease", "list", "--user=ann:new"}},
      {{"user", "list", "--user=ann:new"}},
      {{"user", "get", "ann", "--detail", "--user=ann:new"}},
      {{"user", "get", "root", "--user=ann:new"}},
      {{"user", "delete", "root", "--user=root:secret"}},
      {{"endpoint", "health", "--user=ann:new"}},
      {{"endpoint", "health", "--user=ann:wrong"}},
      {{"endpoint", "status", "--user=ann:wrong"}},
      {{"auth", "enable", "--user=root:secret"}},
      {{"auth", "status", "--user=root:secret"}},
      {{"auth", "disable", "--user=ann:new"}},
      {{"put", "p/1", "v", "--user=ann:new"}},
      {{"user", "revoke-role", "ann", "reader", "--user=root:secret"}},
      {{"auth", "disable", "--user=root:secret"}},
      {{"user", "delete", "ann"}},
      {{"role", "delete", "reader", "-w", "protobuf"}},
      {{"downgrade", "validate", "3.5"}},
      {{"downgrade", "validate", "3.3", "-w", "json"}},
      {{"downgrade", "enable"}},
      {{"downgrade", "cancel"}},
  });
}

// etcd's own etcdctl cannot tell our server from etcd, but for what a database's size and a log's
// length come to.
TEST(EtcdctlTest, OurServerAnswersEtcdctlAsEtcdDoes) {
  if (Part("etcd").empty() || Part("etcdctl").empty()) FAIL() << test::kNoEtcd;
  const EtcdServer::Ports ports;
  std::vector<std::string> expected;
  {
    EtcdServer etcd(Part("etcd"), {}, ports);
    ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
    for (const auto& line : kLines) expected.push_back(Transcript(Part("etcdctl"), etcd, line));
  }
  EtcdServer ours(test::Program("quorate-server"), {}, ports);
  ASSERT_TRUE(ours.AwaitHealthy()) << ours.Log();
  for (std::size_t i = 0; i < kLines.size(); ++i) {
    const std::string transcript = Transcript(Part("etcdctl"), ours, kLines[i]);
    if (IsStatus(kLines[i])) continue;
    EXPECT_EQ(transcript, expected[i]) << Shown(kLines[i]);
  }
}

TEST(EtcdctlTest, BashCompletesWithTheScriptOfCompletion) {
  const std::string ours = test::Program("etcdctl");
  const auto complete = [&](const std::string& line) {
    return RunCommand({"/bin/bash", "-c",
                       "source <('" + ours + "' completion bash) && COMP_LINE='" + line +
                           "' COMP_POINT=" + std::to_string(line.size()) +
                           " && _etcdctl_complete '" + ours + "' && echo \"${COMPREPLY[*]}\""})
        .out;
  };
  EXPECT_EQ(complete("etcdctl lease gr"), "grant\n");
  EXPECT_EQ(complete("etcdctl role "), "add delete get grant-permission list revoke-permission\n");
  EXPECT_EQ(complete("etcdctl get k --write-out=j"), "json\n");
  EXPECT_EQ(complete("etcdctl get k --sort-by V"), "VALUE VERSION\n");
}

TEST(EtcdctlTest, OptionsAreTheFlagsOfEveryCommand) {
  const auto result = RunCommand({test::Program("etcdctl"), "options"});
  EXPECT_EQ(result.exit, 0);
  EXPECT_THAT(result.out,
              testing::StartsWith("The following options can be passed to any command:\n\n"));
  EXPECT_THAT(result.out, testing::HasSubstr("\n      --auth-jwt-token TEXT "));
}

TEST(EtcdctlTest, ASavedSnapshotSatisfiesEtcdutl) {
  if (Part("etcd").empty() || Part("etcdutl").empty()) FAIL() << test::kNoEtcd;
  EtcdServer etcd(Part("etcd"));
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  const test::ScratchDirectory scratch;
  const std::string path = scratch.path() + "/s.db";
  const std::string ours = test::Program("etcdctl");
  ASSERT_EQ(RunCommand({ours, "--endpoints", etcd.endpoint(), "put", "k", "v"}).exit, 0);
  const auto saved = RunCommand({ours, "--endpoints", etcd.endpoint(), "snapshot", "save", path});
  EXPECT_EQ(saved.out, "Snapshot saved at " + path + "\nServer version 3.6.0\n") << saved.err;
  const auto status = RunCommand({Part("etcdutl"), "snapshot", "status", path});
  EXPECT_EQ(status.exit, 0) << status.err;
  EXPECT_THAT(status.out, testing::HasSubstr(", 2, 1, "));
}

TEST(EtcdctlTest, ADirectoryAsTheTargetOfASnapshotIsRefusedAndNoFileIsLeft) {
  EtcdServer server(test::Program("quorate-server"));
  ASSERT_TRUE(server.AwaitHealthy()) << server.Log();
  const test::ScratchDirectory scratch;
  for (const std::string& path : {scratch.path(), scratch.path() + "/"}) {
    const auto saved = RunCommand(
        {test::Program("etcdctl"), "--endpoints", server.endpoint(), "snapshot", "save", path});
    EXPECT_EQ(saved.exit, 5);
    EXPECT_THAT(saved.err, testing::HasSubstr("is a directory"));
    EXPECT_FALSE(std::filesystem::exists(path + ".part"));
  }
}

TEST(EtcdctlTest, AStreamedGetPrintsWhatGetPrints) {
  EtcdServer ours(test::Program("quorate-server"));
  ASSERT_TRUE(ours.AwaitHealthy()) << ours.Log();
  const auto run = [&](std::vector<std::string> words, const std::string& input = "") {
    words.insert(words.begin(), {test::Program("etcdctl"), "--endpoints=" + ours.endpoint()});
    const CommandResult result = RunCommand(words, input);
    return std::to_string(result.exit) + "\n" + result.out + result.err;
  };
  for (int i = 0; i < 12; ++i) run({"put", "k" + std::to_string(i)}, std::string(700'000, 'v'));
  for (const std::vector<std::string>& line : std::vector<std::vector<std::string>>{
           {"get", "k", "--prefix"},
           {"get", "k", "--prefix", "--limit=5", "-w=json"},
           {"get", "k", "--prefix", "--keys-only", "--consistency=s"},
           {"get", "", "--prefix", "--count-only", "-w=fields"},
           {"get", "k7", "-w=fields", "--rev=10"},
           {"get", "nothing", "-w=json"},
           {"get", "k", "--prefix", "--keys-only", "--sort-by=MODIFY"},
           {"get", "k", "--rev=1000"}}) {
    std::vector<std::string> streamed = line;
    streamed.push_back("--stream");
    EXPECT_TRUE(run(streamed) == run(line)) << testing::PrintToString(streamed);
  }
  EXPECT_EQ(
      run({"get", "k", "--order=DESCEND", "--stream"}),
      "1\nError: rpc error: code = Unimplemented desc = RangeStream does not support custom sort "
      "orders\n");
}

// Regression: 0.3.0 answered "EOF" to a file without the last empty line, which 0.2.0 had run.
TEST(EtcdctlTest, ATransactionMayLackOnlyItsLastEmptyLine) {
  EtcdServer ours(test::Program("quorate-server"));
  ASSERT_TRUE(ours.AwaitHealthy()) << ours.Log();
  const auto run = [&](const Line& line) {
    return Transcript(test::Program("etcdctl"), ours, line);
  };
  const std::string compares = "mod(\"k\") > \"0\"\n";
  const std::string refusal = "exit 3\n----\nError: EOF: the empty line after the ";
  EXPECT_THAT(run({{"txn"}, compares}), testing::StartsWith(refusal + "compares is missing"));
  EXPECT_THAT(run({{"txn"}, "\nput k cut\n"}), testing::StartsWith(refusal + "success requests"));
  EXPECT_THAT(run({{"txn"}, compares + "\n\nput k cu"}), testing::HasSubstr("EOF: the newline"));
  EXPECT_EQ(run({{"txn"}, compares + "\nput k a\n\nput k b\n"}), "exit 0\nFAILURE\n\nOK\n----\n");
  EXPECT_EQ(run({{"txn"}, compares + "\nget k\n\n\n"}), "exit 0\nSUCCESS\n\nk\nb\n----\n");
}

TEST(EtcdctlTest, AnEndpointMayHaveTheQuotesOfAnEnvFile) {
  EtcdServer ours(test::Program("quorate-server"));
  ASSERT_TRUE(ours.AwaitHealthy()) << ours.Log();
  for (const std::string& program : {Part("etcdctl"), test::Program("etcdctl")}) {
    const auto result = RunCommand({"/usr/bin/env", "ETCDCTL_ENDPOINTS=\"" + ours.endpoint() + "\"",
                                    program, "put", "k", "v"});
    EXPECT_EQ(result.out, "OK\n") << program << ": " << result.err;
  }
}

TEST(EtcdctlTest, ADeadEndpointIsNamedWithTheReason) {
  const auto result = RunCommand(
      {test::Program("etcdctl"), "--endpoints=127.0.0.1:1", "--command-timeout=200ms", "get", "k"});
  EXPECT_EQ(result.exit, 1);
  EXPECT_THAT(result.err, testing::StartsWith("Error: context deadline exceeded: 127.0.0.1:1: "));
  EXPECT_THAT(result.err, testing::HasSubstr(": connect: connection refused"));
}

TEST(EtcdctlTest, AFlagAndItsVariableTogetherAreRefused) {
  const auto result = RunCommand({test::Program("etcdctl"), "--endpoints=127.0.0.1:1", "get", "k"},
                                 "", {{"ETCDCTL_ENDPOINTS", "127.0.0.1:2"}});
  EXPECT_EQ(result.exit, 1);
  EXPECT_THAT(result.err,
              testing::HasSubstr("conflicting environment variable \"ETCDCTL_ENDPOINTS\""));
}

TEST(EtcdctlTest, SomeCommandsReportAConflictingVariableBeforeTheirArguments) {
  for (auto words : std::vector<std::vector<std::string>>{
           {"elect", "x"}, {"watch"}, {"lease", "timetolive", "x"}}) {
    words.insert(words.begin(), {test::Program("etcdctl"), "--hex"});
    const auto result = RunCommand(words, "", {{"ETCDCTL_HEX", "true"}});
    EXPECT_EQ(result.exit, 1) << words[2];
    EXPECT_THAT(result.err, testing::HasSubstr("conflicting environment variable"));
  }
}

TEST(EtcdctlTest, WatchRunsACommandForEachEvent) {
  if (Part("etcd").empty()) FAIL() << test::kNoEtcd;
  EtcdServer etcd(Part("etcd"));
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  const std::string ours = test::Program("etcdctl");
  ASSERT_EQ(RunCommand({ours, "--endpoints", etcd.endpoint(), "put", "k", "v"}).exit, 0);
  const auto result =
      RunCommand({ours, "--endpoints", etcd.endpoint(), "watch", "k", "--rev=1", "--", "sh", "-c",
                  "echo seen $ETCD_WATCH_KEY $ETCD_WATCH_VALUE; exit 3"});
  EXPECT_EQ(result.exit, 1);
  EXPECT_EQ(result.out, "PUT\nk\nv\nseen \"k\" \"v\"\n");
}

TEST(EtcdctlTest, APasswordDisappearsFromTheListOfProcesses) {
  if (Part("etcd").empty()) FAIL() << test::kNoEtcd;
  EtcdServer etcd(Part("etcd"));
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  const std::string ours = test::Program("etcdctl");
  ASSERT_EQ(RunCommand({ours, "--endpoints", etcd.endpoint(), "put", "k", "v"}).exit, 0);
  // The command that watch runs looks at its parent.
  const auto result = RunCommand({ours, "--endpoints", etcd.endpoint(), "watch", "k", "--rev=1",
                                  "--user=root:secret", "--", "sh", "-c",
                                  "tr '\\0' ' ' </proc/$PPID/cmdline; exit 3"});
  EXPECT_THAT(result.out, testing::HasSubstr("--user=root:* ")) << result.err;
  EXPECT_THAT(result.out, testing::Not(testing::HasSubstr("secret")));
}

}  // namespace
}  // namespace quorate
