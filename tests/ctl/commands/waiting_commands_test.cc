// The commands that wait and go on: lock, elect, make-mirror, watch -i, check perf. Ours and etcd's
// own queue with each other and watch each other.
#include <gmock/gmock.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <memory>

#include "tests/peers/etcd.h"
#include "tests/support/files.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate {
namespace {

using test::ChildProcess;
using test::EtcdServer;
using test::Part;
using test::RunCommand;

// Real etcd on purpose: these are claims about a client.
class WaitingCommandsTest : public testing::Test {
 protected:
  void SetUp() override {
    if (Part("etcd").empty() || Part("etcdctl").empty()) FAIL() << test::kNoEtcd;
    etcd_ = std::make_unique<EtcdServer>(Part("etcd"));
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
  }

  // A command in the background; its output is in Output(name).
  std::unique_ptr<ChildProcess> Begin(const std::string& name, const std::string& program,
                                      std::vector<std::string> words) {
    words.insert(words.begin(), {program, "--endpoints=" + etcd_->endpoint()});
    return std::make_unique<ChildProcess>(words, PathOf(name));
  }
  std::string PathOf(const std::string& name) const { return scratch_.path() + "/" + name; }
  std::string Output(const std::string& name) const { return test::ContentOf(PathOf(name)); }
  bool AwaitOutput(const std::string& name, const std::string& part) const {
    return test::WaitFor([&] { return Output(name).find(part) != std::string::npos; },
                         std::chrono::seconds(60));
  }
  test::CommandResult Ctl(std::vector<std::string> words) const {
    words.insert(words.begin(), {ours_, "--endpoints=" + etcd_->endpoint()});
    return RunCommand(words);
  }
  bool AwaitKeys(const std::string& prefix, std::size_t count) const {
    return test::WaitFor([&] {
      const auto keys = Ctl({"get", prefix, "--prefix", "--print-value-only"}).out;
      return static_cast<std::size_t>(std::count(keys.begin(), keys.end(), '\n')) == count;
    });
  }

  const std::string ours_ = test::Program("etcdctl");
  const std::string theirs_ = Part("etcdctl");
  std::unique_ptr<EtcdServer> etcd_;
  test::ScratchDirectory scratch_;
};

// It used to retry forever, without any output.
TEST_F(WaitingCommandsTest, KeepAliveReportsThatItLacksPermission) {
  const std::string granted = Ctl({"lease", "grant", "600"}).out;  // lease ID granted with ...
  const std::string id = granted.substr(6, granted.find(" granted") - 6);
  for (const std::vector<std::string>& words :
       {std::vector<std::string>{"put", "key", "value", "--lease", id},
        {"user", "add", "root:secret"},
        {"user", "add", "guest:secret"},
        {"auth", "enable"}}) {
    ASSERT_EQ(Ctl(words).exit, 0) << words[0];
  }
  const auto guest = Begin("guest", ours_, {"--user=guest:secret", "lease", "keep-alive", id});
  ASSERT_TRUE(AwaitOutput("guest", "etcdserver: permission denied")) << Output("guest");
  EXPECT_EQ(guest->Wait(), 1);
}

TEST_F(WaitingCommandsTest, AWatchRequiresALeaderUnlessItReadsOneMembersHistory) {
  ASSERT_EQ(Ctl({"put", "key", "early"}).exit, 0);
  ASSERT_EQ(Ctl({"member", "add", "absent", "--peer-urls=http://127.0.0.1:1"}).exit, 0);
  ASSERT_TRUE(test::WaitFor([&] {
    return Ctl({"endpoint", "status", "-w", "json"}).out.find("no leader") != std::string::npos;
  }));
  const auto live = Begin("live", ours_, {"watch", "key"});
  EXPECT_TRUE(AwaitOutput("live", "waiting for the cluster: etcdserver: no leader"))
      << Output("live");
  const auto history = Begin("history", ours_, {"watch", "key", "--rev=1"});
  EXPECT_TRUE(AwaitOutput("history", "early")) << Output("history");
}

TEST_F(WaitingCommandsTest, ALockIsHeldByOneOfOursOrOfEtcds) {
  for (const auto& [first, second] : {std::pair(ours_, theirs_), std::pair(theirs_, ours_)}) {
    const std::string holding = first == ours_ ? "ours holds" : "etcd's holds";
    const std::string waiting = second == ours_ ? "ours waits" : "etcd's waits";
    const auto holder = Begin(holding, first, {"lock", "jobs"});
    ASSERT_TRUE(AwaitOutput(holding, "jobs/")) << Output(holding);
    const auto waiter = Begin(waiting, second, {"lock", "jobs"});
    ASSERT_TRUE(AwaitKeys("jobs/", 2));
    EXPECT_EQ(Output(waiting), "");
    holder->Signal(SIGINT);
    EXPECT_EQ(holder->Wait(), 0) << Output(holding);
    ASSERT_TRUE(AwaitOutput(waiting, "jobs/")) << Output(waiting);
    waiter->Signal(SIGTERM);
    EXPECT_EQ(waiter->Wait(), 0) << Output(waiting);
    EXPECT_TRUE(AwaitKeys("jobs/", 0));
  }
}

TEST_F(WaitingCommandsTest, ALockOfOneWhoWasKilledIsFreeAfterItsTime) {
  const auto killed = Begin("killed", ours_, {"lock", "jobs", "--ttl", "2"});
  ASSERT_TRUE(AwaitOutput("killed", "jobs/"));
  killed->Signal(SIGKILL);
  const auto next = Ctl({"lock", "jobs", "echo", "mine"});
  EXPECT_EQ(next.out, "mine\n") << next.err;
}

TEST_F(WaitingCommandsTest, ALockStaysOursLongerThanItsTime) {
  const auto holder = Begin("holder", ours_, {"lock", "jobs", "--ttl", "1"});
  ASSERT_TRUE(AwaitOutput("holder", "jobs/"));
  const auto waiter = Begin("waiter", ours_, {"lock", "jobs"});
  EXPECT_FALSE(test::WaitFor([&] { return !Output("waiter").empty(); }, std::chrono::seconds(4)));
  EXPECT_TRUE(holder->Running()) << Output("holder");
}

TEST_F(WaitingCommandsTest, ALockWhoseLeaseWasRevokedSaysSo) {
  const auto holder = Begin("holder", ours_, {"lock", "jobs", "--ttl", "3"});
  ASSERT_TRUE(AwaitOutput("holder", "jobs/"));
  const std::string key = Output("holder").substr(0, Output("holder").find('\n'));
  ASSERT_EQ(Ctl({"lease", "revoke", key.substr(key.find('/') + 1)}).exit, 0);
  EXPECT_EQ(holder->Wait(), 1);
  EXPECT_TRUE(AwaitOutput("holder", "Error: session expired")) << Output("holder");
}

TEST_F(WaitingCommandsTest, ACommandRunsUnderTheLockAndItsExitIsOurs) {
  const std::vector<std::string> words = {
      "lock", "jobs", "--", "sh", "-c", "echo ${ETCD_LOCK_KEY%%/*} ${ETCD_LOCK_REV:+rev}; exit 3"};
  for (const std::string& program : {ours_, theirs_}) {
    std::vector<std::string> command = {program, "--endpoints=" + etcd_->endpoint()};
    command.insert(command.end(), words.begin(), words.end());
    const auto result = RunCommand(command);
    EXPECT_EQ(result.exit, 3) << program;
    EXPECT_EQ(result.out, "jobs rev\n") << program;
    EXPECT_EQ(result.err, "Error: exit status 3\n") << program;
    EXPECT_TRUE(AwaitKeys("jobs/", 0)) << program;
  }
}

TEST_F(WaitingCommandsTest, AnElectionHasOneLeaderWhomAllListenersSee) {
  const auto ours_listens = Begin("ours", ours_, {"elect", "chief", "-l"});
  const auto theirs_listens = Begin("theirs", theirs_, {"elect", "chief", "-l"});
  const auto first = Begin("first", ours_, {"elect", "chief", "ann"});
  ASSERT_TRUE(AwaitOutput("first", "ann\n")) << Output("first");
  const auto second = Begin("second", theirs_, {"elect", "chief", "bob"});
  ASSERT_TRUE(AwaitOutput("ours", "ann\n"));
  ASSERT_TRUE(AwaitOutput("theirs", "ann\n"));
  EXPECT_EQ(Output("second"), "");
  first->Signal(SIGINT);
  EXPECT_EQ(first->Wait(), 0) << Output("first");
  EXPECT_TRUE(AwaitOutput("second", "bob\n"));
  EXPECT_TRUE(AwaitOutput("theirs", "bob\n"));
  EXPECT_TRUE(AwaitOutput("ours", "bob\n"));
  EXPECT_EQ(Output("ours"), Output("theirs"));
  ours_listens->Signal(SIGINT);
  EXPECT_EQ(ours_listens->Wait(), 0);
}

TEST_F(WaitingCommandsTest, AMirrorHoldsWhatThePrefixHoldsAndWhatChanges) {
  EtcdServer other(test::Program("quorate-server"));
  ASSERT_TRUE(other.AwaitHealthy()) << other.Log();
  for (int i = 0; i < 30; ++i) {
    ASSERT_EQ(Ctl({"put", "a/" + std::to_string(i), "v" + std::to_string(i)}).exit, 0);
  }
  ASSERT_EQ(Ctl({"put", "b/elsewhere", "not to be copied"}).exit, 0);
  const auto mirror = Begin("mirror", ours_,
                            {"make-mirror", "--prefix", "a/", "--dest-prefix", "copy/",
                             "--max-txn-ops", "7", other.endpoint()});
  const auto there = [&] {
    return RunCommand({ours_, "--endpoints=" + other.endpoint(), "get", "", "--prefix"}).out;
  };
  ASSERT_TRUE(test::WaitFor([&] { return there().find("copy/9\nv9\n") != std::string::npos; }))
      << Output("mirror");
  ASSERT_EQ(Ctl({"put", "a/late", "x"}).exit, 0);
  ASSERT_EQ(Ctl({"del", "a/1", "a/2"}).exit, 0);
  ASSERT_EQ(Ctl({"put", "a/later", "y"}).exit, 0);
  ASSERT_TRUE(test::WaitFor([&] { return there().find("copy/later\ny\n") != std::string::npos; }));
  std::string expected;
  const std::string here = Ctl({"get", "a/", "--prefix"}).out;
  for (std::size_t at = 0; at < here.size();) {
    const std::size_t end = here.find('\n', here.find('\n', at) + 1) + 1;
    expected += "copy/" + here.substr(at + 2, end - at - 2);
    at = end;
  }
  EXPECT_EQ(there(), expected);
  mirror->Signal(SIGINT);
  EXPECT_EQ(mirror->Wait(), 0) << Output("mirror");
}

// These commands used to exit when an outage lasted longer than the timeout of one call.
class CommandOutageTest : public WaitingCommandsTest {
 protected:
  std::string GrantLease(const std::string& ttl) const {
    return Ctl({"lease", "grant", ttl}).out.substr(std::string("lease ").size(), 16);
  }
  void AwaitCallTimeout() const { EXPECT_NE(Ctl({"get", "k", "--command-timeout=7s"}).exit, 0); }
  void Restart() {
    etcd_->Restart();
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
  }
};

TEST_F(CommandOutageTest, WatchesLeasesLocksAndElectionsContinue) {
  ASSERT_EQ(Ctl({"put", "k", "before"}).exit, 0);
  const auto watch = Begin("watch", ours_, {"watch", "k", "--rev=1"});
  const auto lease = Begin("lease", ours_, {"lease", "keep-alive", GrantLease("600")});
  const auto job = Begin("job", ours_,
                         {"lock", "jobs", "--ttl=600", "--", "sh", "-c",
                          R"(echo running; while [ -e "$0" ]; do sleep 0.1; done)", PathOf("job")});
  const auto leader = Begin("leader", ours_, {"elect", "chief", "ann"});
  const auto observer = Begin("observer", ours_, {"elect", "chief", "-l"});
  ASSERT_TRUE(AwaitOutput("watch", "before") && AwaitOutput("lease", "keepalived"));
  ASSERT_TRUE(AwaitOutput("job", "running") && AwaitOutput("observer", "ann"));
  const auto waiter = Begin("waiter", ours_, {"lock", "jobs", "--ttl=600", "echo", "mine"});
  const auto candidate = Begin("candidate", ours_, {"elect", "chief", "bob"});
  const auto quitter = Begin("quitter", ours_, {"lock", "jobs", "--ttl=600"});
  ASSERT_TRUE(AwaitKeys("jobs/", 3) && AwaitKeys("chief/", 2));

  etcd_->Kill();
  quitter->Signal(SIGINT);
  unlink(PathOf("job").c_str());  // the job ends, and cannot release its lock yet
  AwaitCallTimeout();
  Restart();

  ASSERT_EQ(job->Wait(), 0);
  EXPECT_TRUE(AwaitOutput("waiter", "mine")) << Output("waiter");
  EXPECT_TRUE(AwaitKeys("jobs/", 0)) << Output("quitter");
  ASSERT_EQ(Ctl({"put", "k", "after"}).exit, 0);
  EXPECT_TRUE(AwaitOutput("watch", "before\nPUT\nk\nafter\n")) << Output("watch");
  EXPECT_TRUE(AwaitOutput("lease", "TTL(600)\nlease ") && lease->Running()) << Output("lease");
  leader->Signal(SIGINT);
  EXPECT_TRUE(AwaitOutput("candidate", "bob")) << Output("candidate");
  EXPECT_TRUE(AwaitOutput("observer", "bob")) << Output("observer");
}

TEST_F(CommandOutageTest, AMirrorWaitsForItsSourceAndForItsDestination) {
  EtcdServer other(test::Program("quorate-server"));
  ASSERT_TRUE(other.AwaitHealthy()) << other.Log();
  const std::string there = "--endpoints=" + other.endpoint();
  const ChildProcess watch({theirs_, there, "watch", "out", "--rev=1"}, PathOf("out"));
  const ChildProcess inward({ours_, there, "make-mirror", "--prefix=in", etcd_->endpoint()},
                            PathOf("inward"));
  const auto outward = Begin("outward", ours_, {"make-mirror", "--prefix=out", other.endpoint()});
  ASSERT_EQ(Ctl({"put", "out", "before"}).exit, 0);
  ASSERT_TRUE(AwaitOutput("out", "before"));

  etcd_->Kill();
  ASSERT_EQ(RunCommand({ours_, there, "put", "in", "meanwhile"}).exit, 0);
  AwaitCallTimeout();
  Restart();

  ASSERT_TRUE(AwaitKeys("in", 1)) << Output("inward");
  ASSERT_EQ(Ctl({"put", "out", "after"}).exit, 0);
  EXPECT_TRUE(AwaitOutput("out", "after")) << Output("outward");
}

TEST_F(CommandOutageTest, ASignalOrTheEndOfTheLeaseEndsTheWaiting) {
  const auto holder = Begin("holder", ours_, {"lock", "jobs", "--ttl=600"});
  const auto observer = Begin("observer", ours_, {"elect", "jobs", "-l"});
  ASSERT_TRUE(AwaitOutput("observer", "jobs/"));
  const auto waiter = Begin("waiter", ours_, {"lock", "jobs", "--ttl=8"});
  ASSERT_TRUE(AwaitKeys("jobs/", 2));
  const auto ours = Begin("ours", ours_, {"lease", "keep-alive", GrantLease("8")});
  const auto theirs = Begin("theirs", theirs_, {"lease", "keep-alive", GrantLease("8")});
  ASSERT_TRUE(AwaitOutput("ours", "keepalived") && AwaitOutput("theirs", "keepalived"));

  etcd_->Kill();
  EXPECT_EQ(ours->Wait(), theirs->Wait());
  for (const char* name : {"ours", "theirs"}) {
    EXPECT_THAT(Output(name), testing::HasSubstr("expired or revoked"));
  }
  observer->Signal(SIGINT);
  EXPECT_EQ(observer->Wait(), 0) << Output("observer");
  EXPECT_EQ(waiter->Wait(), 1);
  EXPECT_THAT(Output("waiter"), testing::HasSubstr("session is expired"));
}

TEST_F(WaitingCommandsTest, TypedWatchesRunSideBySide) {
  ASSERT_EQ(Ctl({"put", "k", "v"}).exit, 0);
  const std::string pipe = PathOf("pipe");
  const std::string script = "mkfifo " + pipe + " && exec " + ours_ +
                             " --endpoints=" + etcd_->endpoint() + " watch -i < " + pipe;
  const auto watch = std::make_unique<ChildProcess>(
      std::vector<std::string>{"/bin/sh", "-c", script}, PathOf("watch"));
  ASSERT_TRUE(test::WaitFor([&] { return access(pipe.c_str(), F_OK) == 0; }));
  std::ofstream typed(pipe);
  typed << "nonsense\nwatch k --rev 1\nwatch p --prefix -- sh -c 'echo ran $ETCD_WATCH_KEY'\n"
        << std::flush;
  ASSERT_TRUE(AwaitOutput("watch", "PUT\nk\nv\n")) << Output("watch");
  EXPECT_TRUE(test::WaitFor([&] {
    return Ctl({"put", "p1", "x"}).exit == 0 &&
           Output("watch").find("PUT\np1\nx\nran \"p1\"\n") != std::string::npos;
  })) << Output("watch");
  typed << "progress\n" << std::flush;
  EXPECT_TRUE(AwaitOutput("watch", "progress notify: ")) << Output("watch");
  EXPECT_TRUE(AwaitOutput("watch", "Invalid command nonsense (only support watch)\n"));
  typed.close();
  EXPECT_EQ(watch->Wait(), 3);
  EXPECT_TRUE(AwaitOutput("watch", "Error: error reading watch request line: EOF\n"));
}

TEST_F(WaitingCommandsTest, TheMemoryForManyKeysIsMeasuredAndTheKeysGoAgain) {
  const auto check = Ctl({"check", "datascale", "--auto-compact"});
  EXPECT_EQ(check.exit, 0) << check.err;
  EXPECT_THAT(check.out, testing::StartsWith(
                             "Start data scale check for work load [10000 key-value pairs, 1024 "
                             "bytes per key-value, 50 concurrent clients].\n"));
  EXPECT_THAT(check.out,
              testing::ContainsRegex(
                  "PASS: Approximate system memory used : -?[0-9]+\\.[0-9][0-9] MB.\n$"));
  EXPECT_EQ(Ctl({"get", "", "--prefix", "--count-only", "-w", "json"}).out.find("count"),
            std::string::npos);
}

TEST_F(WaitingCommandsTest, AnInterruptedCheckLeavesNoKeyBehind) {
  const auto check = Begin("check", ours_, {"check", "perf", "--prefix", "perf/"});
  ASSERT_TRUE(test::WaitFor([&] {
    return Ctl({"get", "perf/", "--prefix", "--limit", "1"}).out.size() > 1000;
  }));
  check->Signal(SIGINT);
  EXPECT_EQ(check->Wait(), 5) << Output("check");
  EXPECT_EQ(Ctl({"get", "perf/", "--prefix"}).out, "");
}

}  // namespace
}  // namespace quorate
