// Members that find each other through a Quorate member that is the discovery service of etcd 2.
#include <gmock/gmock.h>

#include <algorithm>

#include "tests/peers/etcd.h"
#include "tests/server/app/members.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;
using Flags = std::vector<std::string>;

class DiscoveryServiceProcessTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(service_.AwaitHealthy()) << service_.Log(); }

  // The flags of the members of one new cluster.
  Flags NewCluster(int size) const {
    // HttpGet names a host without a port.
    const std::string host = "http://127.0.0.1";
    const std::string url = HttpGet(port_, "/new?size=" + std::to_string(size));
    EXPECT_THAT(url, StartsWith(host + "/v2/keys/discovery/"));
    return {"--initial-cluster=", "--discovery=http://" + service_.endpoint() +
                                      url.substr(std::min(host.size(), url.size()))};
  }

  const int port_ = FreePort();
  EtcdServer service_{Program("quorate-server"),
                      {"--quorate-discovery-service"},
                      {.client = port_, .peer = FreePort()}};
  Members members_{{"a", "b", "c", "late"}};
};

TEST_F(DiscoveryServiceProcessTest, ThreeMembersFindEachOther) {
  const Flags cluster = NewCluster(3);
  for (const char* name : {"a", "b", "c"}) members_.Start(name, {}, cluster);
  for (const char* name : {"a", "b", "c"}) {
    ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
  }
  EXPECT_NE(members_.AwaitLeader({"a", "b", "c"}), "");
  const std::string listed = members_.Http("a", "/v2/members");
  for (const char* name : {"a", "b", "c"}) {
    EXPECT_THAT(listed, HasSubstr("\"peerURLs\":[\"" + members_.PeerUrl(name) + "\"]"));
  }
  EXPECT_EQ(members_.Run("late", {}, cluster), 1);
  EXPECT_THAT(members_.Log("late"), HasSubstr("discovery: cluster is full"));
}

// etcd's discovery client waits differently from Quorate's: it uses waitIndex.
TEST_F(DiscoveryServiceProcessTest, ARealEtcdFindsAQuorateMember) {
  const std::string etcd = Part("etcd");
  if (etcd.empty()) FAIL() << kNoEtcd;
  Flags flags = NewCluster(2);
  flags.emplace_back("--name=e");
  EtcdServer other(etcd, flags);
  flags.pop_back();
  ASSERT_TRUE(WaitFor([&] {
    return other.Log().find("found peers from discovery server; waiting for more") !=
           std::string::npos;
  })) << other.Log();
  members_.Start("a", {}, flags);
  EXPECT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  EXPECT_TRUE(other.AwaitHealthy()) << other.Log();
}

TEST_F(DiscoveryServiceProcessTest, IsOffByDefault) {
  members_.Start("a", {"a"});
  ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  EXPECT_EQ(members_.Http("a", "/new"), "404 page not found\n");
  EXPECT_EQ(members_.Http("a", "/v2/keys/discovery/t"), "404 page not found\n");
}

}  // namespace
}  // namespace quorate::test
