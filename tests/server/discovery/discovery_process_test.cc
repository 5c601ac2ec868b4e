// Members that find each other through the keys of another cluster, as processes.
#include <gmock/gmock.h>

#include "tests/peers/etcd.h"
#include "tests/server/app/members.h"
#include "tests/support/root.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using testing::HasSubstr;
using Flags = std::vector<std::string>;

constexpr int kEndedBySigterm = 128 + 15;

// The discovery cluster is either etcd or Quorate.
class DiscoveryProcessTest : public testing::TestWithParam<std::string> {
 protected:
  void SetUp() override {
    const std::string program = GetParam() == "etcd" ? Part("etcd") : Program("quorate-server");
    if (program.empty()) FAIL() << kNoEtcd;
    meeting_ = std::make_unique<EtcdServer>(program);
    ASSERT_TRUE(meeting_->AwaitHealthy()) << meeting_->Log();
  }

  void SetSize(const std::string& size) {
    const auto client = etcdclient::MakeClient({.endpoints = {meeting_->endpoint()}}).value();
    etcdserverpb::PutRequest put;
    put.set_key("/_etcd/registry/t/_config/size");
    put.set_value(size);
    ASSERT_TRUE(client->Put(put).ok());
  }

  Flags Discovery() const {
    return {"--initial-cluster=", "--discovery-token=t",
            "--discovery-endpoints=http://" + meeting_->endpoint()};
  }

  std::unique_ptr<EtcdServer> meeting_;
  Members members_{{"a", "b", "c", "late"}};
};

TEST_P(DiscoveryProcessTest, MembersFindEachOther) {
  SetSize("3");
  for (const char* name : {"a", "b", "c"}) members_.Start(name, {}, Discovery());
  for (const char* name : {"a", "b", "c"}) {
    ASSERT_TRUE(members_.AwaitHealthy(name)) << members_.Log(name);
  }
  EXPECT_NE(members_.AwaitLeader({"a", "b", "c"}), "");

  EXPECT_EQ(members_.Run("late", {}, Discovery()), 1);
  EXPECT_THAT(members_.Log("late"), HasSubstr("discovery: cluster is full"));

  members_.Terminate("a");
  members_.Start("a", {}, Discovery());
  ASSERT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  EXPECT_THAT(members_.Log("a"), HasSubstr("discovery token is ignored since cluster already "
                                           "initialized; valid logs are found"));
}

TEST_P(DiscoveryProcessTest, AWaitingMemberExitsOnASignal) {
  SetSize("2");
  members_.Start("a", {}, Discovery());
  ASSERT_TRUE(WaitFor([&] {
    return members_.Log("a").find("waiting for peers from discovery service") != std::string::npos;
  })) << members_.Log("a");
  EXPECT_EQ(members_.Terminate("a"), kEndedBySigterm);

  members_.Start("a", {}, Discovery());
  members_.Start("b", {}, Discovery());
  EXPECT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
}

TEST_P(DiscoveryProcessTest, ARealEtcdMayBeOneOfThem) {
  const std::string etcd = Part("etcd");
  if (etcd.empty()) FAIL() << kNoEtcd;
  SetSize("2");
  Flags flags = Discovery();
  flags.emplace_back("--name=e");
  EtcdServer other(etcd, flags);
  members_.Start("a", {}, Discovery());
  EXPECT_TRUE(members_.AwaitHealthy("a")) << members_.Log("a");
  EXPECT_TRUE(other.AwaitHealthy()) << other.Log();
}

INSTANTIATE_TEST_SUITE_P(InEtcdAndInQuorate, DiscoveryProcessTest,
                         testing::Values("etcd", "quorate"));

}  // namespace
}  // namespace quorate::test
