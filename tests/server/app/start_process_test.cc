// Startup and exit as seen by service managers, scripts and old data. tests/conformance/starts
// checks that Quorate starts with the configurations that etcd accepts.

#include <gmock/gmock.h>
#include <signal.h>

#include "tests/peers/etcd.h"
#include "tests/support/network.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

class StartProcessTest : public testing::Test {
 protected:
  std::vector<std::string> Command(const std::vector<std::string>& extra = {}) const {
    const std::string client = "http://127.0.0.1:" + std::to_string(ports_.client);
    const std::string peer = "http://127.0.0.1:" + std::to_string(ports_.peer);
    std::vector<std::string> command = {
        Program("quorate-server"),        "--data-dir=" + scratch_.path() + "/data",
        "--listen-client-urls=" + client, "--advertise-client-urls=" + client,
        "--listen-peer-urls=" + peer,     "--initial-advertise-peer-urls=" + peer};
    command.insert(command.end(), extra.begin(), extra.end());
    return command;
  }
  bool AwaitHealthy(int port) const {
    return WaitFor([&] { return HttpGet(port, "/health").find("true") != std::string::npos; },
                   std::chrono::seconds(20));
  }

  const ScratchDirectory scratch_;
  const EtcdServer::Ports ports_;
  const std::string log_ = scratch_.path() + "/log";
};

// Regression: systemd killed a Type=notify unit after 90 s because it never reported readiness.
TEST_F(StartProcessTest, TheServiceManagerIsNotifiedWhenClientsAreServed) {
  const DatagramSocket manager(scratch_.path() + "/notify");
  const ChildProcess server(Command(), log_, {{"NOTIFY_SOCKET", scratch_.path() + "/notify"}});
  EXPECT_EQ(manager.Receive(), "READY=1");
  EXPECT_TRUE(AwaitHealthy(ports_.client));
}

TEST_F(StartProcessTest, HttpMayHaveItsOwnPort) {
  const int http = FreePort();
  const ChildProcess server(
      Command({"--listen-client-http-urls=http://127.0.0.1:" + std::to_string(http)}), log_);
  EXPECT_TRUE(AwaitHealthy(http));
  EXPECT_NE(HttpGet(http, "/version"), "");
  EXPECT_EQ(HttpGet(ports_.client, "/health"), "") << "only gRPC is served there now";
  const CommandResult http2 =
      RunCommand({"/usr/bin/env", "curl", "--silent", "--noproxy", "*", "--http2-prior-knowledge",
                  "--write-out", "%{http_code}",
                  "http://127.0.0.1:" + std::to_string(ports_.client) + "/health"});
  EXPECT_EQ(http2.out, "415");
}

// Older releases accepted member names that are not valid UTF-8. Such a member must still restart.
TEST_F(StartProcessTest, OnlyAnExistingMemberMayHaveANonUtf8Name) {
  const CommandResult refused = RunCommand(Command({"--name=B\xfcro"}));
  EXPECT_EQ(refused.exit, 14);
  EXPECT_THAT(refused.err, testing::HasSubstr("--name: byte 0xfc is not UTF-8"));
  {
    const ChildProcess first(Command({"--name=a"}), log_);
    ASSERT_TRUE(AwaitHealthy(ports_.client));
    first.Signal(SIGKILL);
  }
  const ChildProcess again(Command({"--name=B\xfcro"}), log_);
  EXPECT_TRUE(AwaitHealthy(ports_.client));
}

}  // namespace
}  // namespace quorate::test
