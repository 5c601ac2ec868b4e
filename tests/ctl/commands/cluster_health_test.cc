// cluster-health behaves as scripts written for etcdctl 2 expect.
#include <gmock/gmock.h>
#include <signal.h>

#include <fstream>
#include <iterator>

#include "tests/peers/etcd.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate {
namespace {

using test::CommandResult;
using test::EtcdServer;
using testing::HasSubstr;
using testing::MatchesRegex;

CommandResult Etcdctl(std::vector<std::string> words) {
  words.insert(words.begin(), test::Program("etcdctl"));
  return test::RunCommand(words);
}

class ClusterHealthTest : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    program_ = GetParam() == "etcd" ? test::Part("etcd") : test::Program("quorate-server");
    if (program_.empty()) FAIL() << test::kNoEtcd;
  }

  std::string program_;
};

TEST_P(ClusterHealthTest, AHealthyMemberIsAHealthyCluster) {
  EtcdServer server(program_);
  ASSERT_TRUE(server.AwaitHealthy()) << server.Log();
  const std::string url = "http://" + server.endpoint();
  const std::string healthy =
      "member [0-9a-f]+ is healthy: got healthy result from " + url + "\ncluster is healthy\n";
  for (const char* flag : {"--endpoints", "--endpoint", "--peers", "-C"}) {
    const CommandResult result = Etcdctl({flag, url, "cluster-health"});
    EXPECT_EQ(result.exit, 0) << flag << result.err;
    EXPECT_THAT(result.out, MatchesRegex(healthy));
  }
}

TEST_P(ClusterHealthTest, AMemberThatIsDownDegradesTheCluster) {
  auto members = test::MakeEtcdCluster(program_, 3);
  for (const auto& member : members) ASSERT_TRUE(member->AwaitHealthy()) << member->Log();
  const std::string lost = "http://" + members[2]->endpoint();
  members[2].reset();
  ASSERT_TRUE(members[0]->AwaitHealthy() && members[1]->AwaitHealthy());
  const CommandResult result = Etcdctl({"--endpoints=" + members[0]->endpoint(), "cluster-health"});
  EXPECT_EQ(result.exit, 5) << result.err;
  EXPECT_EQ(result.err, "");
  EXPECT_THAT(result.out, HasSubstr("failed to check the health of member "));
  EXPECT_THAT(result.out, HasSubstr(" is unreachable: [" + lost + "] are all unreachable\n"));
  EXPECT_THAT(result.out, testing::EndsWith("cluster is degraded\n"));
}

TEST_P(ClusterHealthTest, AMemberOverItsQuotaIsUnhealthy) {
  EtcdServer server(program_, {"--quota-backend-bytes=1"});
  ASSERT_TRUE(server.AwaitHealthy()) << server.Log();
  const std::string endpoints = "--endpoints=" + server.endpoint();
  // The first write that is refused raises the alarm.
  ASSERT_TRUE(test::WaitFor([&] {
    return Etcdctl({endpoints, "put", "k", "v"}).err.find("space exceeded") != std::string::npos &&
           Etcdctl({endpoints, "alarm", "list"}).out.find("NOSPACE") != std::string::npos;
  })) << server.Log();
  const CommandResult result = Etcdctl({endpoints, "cluster-health"});
  EXPECT_EQ(result.exit, 5) << result.err;
  EXPECT_THAT(result.out, MatchesRegex("member [0-9a-f]+ is unhealthy: got unhealthy result from "
                                       "http://" +
                                       server.endpoint() + "\ncluster is unavailable\n"));
}

INSTANTIATE_TEST_SUITE_P(OfEtcdAndOfQuorate, ClusterHealthTest, testing::Values("etcd", "quorate"));

TEST(ClusterHealthAloneTest, FailsIfTheMembersCannotBeListed) {
  const CommandResult result =
      Etcdctl({"--endpoints=127.0.0.1:" + std::to_string(test::FreePort()), "cluster-health"});
  EXPECT_EQ(result.exit, 4);
  EXPECT_EQ(result.out, "cluster may be unhealthy: failed to list members\n");
  EXPECT_THAT(result.err, testing::StartsWith("Error: "));
}

TEST(ClusterHealthAloneTest, ForeverStopsOnCtrlC) {
  EtcdServer server(test::Program("quorate-server"));
  ASSERT_TRUE(server.AwaitHealthy()) << server.Log();
  const test::ScratchDirectory scratch;
  const std::string path = scratch.path() + "/output";
  test::ChildProcess watcher(
      {test::Program("etcdctl"), "--endpoints=" + server.endpoint(), "cluster-health", "--forever"},
      path);
  ASSERT_TRUE(test::WaitFor([&] {
    std::ifstream file(path);
    const std::string output{std::istreambuf_iterator<char>(file), {}};
    return output.find("cluster is healthy\n\nnext check after 10 second...\n\n") !=
           std::string::npos;
  }));
  watcher.Signal(SIGINT);
  EXPECT_EQ(watcher.Wait(), 0);
}

}  // namespace
}  // namespace quorate
