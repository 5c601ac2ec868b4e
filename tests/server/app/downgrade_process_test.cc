// Downgrading a mixed cluster of real etcd 3.6 and Quorate, with each of them as leader.

#include <gtest/gtest.h>

#include "tests/peers/etcd.h"
#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

using etcdserverpb::DowngradeRequest;

class DowngradeProcessTest : public testing::Test {
 protected:
  // etcd bootstraps the cluster, and Quorate joins it.
  void SetUp() override {
    ASSERT_NE(Part("etcd"), "") << kNoEtcd;
    const std::string url = "http://127.0.0.1:" + std::to_string(ports_.peer);
    etcd_.emplace(Part("etcd"), std::vector<std::string>{"--initial-cluster=default=" + url},
                  ports_);
    ASSERT_TRUE(etcd_->AwaitHealthy()) << etcd_->Log();
    theirs_ = etcdclient::MakeClient({.endpoints = {etcd_->endpoint()}}).value();
    const auto added = theirs_->MemberAdd({members_.PeerUrl("q")}, true);
    ASSERT_TRUE(added.ok()) << added.error().message;
    members_.Start("q", {"q"},
                   {"--initial-cluster-state=existing", "--downgrade-check-time=100ms",
                    "--initial-cluster=default=" + url + ",q=" + members_.PeerUrl("q")});
    self_ = MemberId{added->member().id()};
    ASSERT_TRUE(WaitFor([&] { return theirs_->MemberPromote(self_).ok(); }, kPatience))
        << members_.Log("q");
    ASSERT_TRUE(members_.AwaitHealthy("q")) << members_.Log("q");
    ours_ = members_.Connect({"q"});
  }

  // "3.5.0 at 3.6.0": the target, and the cluster version, as both members show them; else "".
  std::string Shown() {
    const auto there = theirs_->StatusOf(etcd_->endpoint());
    const auto here = ours_->StatusOf(members_.Endpoint("q"));
    if (!there.ok() || !here.ok()) return "";
    const auto& target = here->downgradeinfo();
    if (target.SerializeAsString() != there->downgradeinfo().SerializeAsString()) return "";
    const std::string versions = members_.Http("q", "/version");
    const std::size_t at = versions.find("\"etcdcluster\":\"");
    if (at == std::string::npos) return "";
    return (target.enabled() ? target.targetversion() : "none") + " at " +
           versions.substr(at + 15, 5);
  }
  bool Await(const std::string& shown) {
    return WaitFor([&] { return Shown() == shown; }, kPatience);
  }
  // Until etcd has made its data readable for etcd 3.5, a restart with that would fail.
  bool EtcdIsReady() {
    return WaitFor(
        [&] {
          const auto status = theirs_->StatusOf(etcd_->endpoint());
          return status.ok() && status->storageversion() == "3.5.0";
        },
        kPatience);
  }
  bool SameData() {
    return WaitFor([&] {
      const auto there = theirs_->HashKv(etcd_->endpoint(), Revision{});
      const auto here = ours_->HashKv(members_.Endpoint("q"), Revision{});
      return there.ok() && here.ok() && there->hash() == here->hash();
    });
  }

  static constexpr auto kPatience = std::chrono::seconds(30);

  const EtcdServer::Ports ports_;
  Members members_{{"q"}};
  std::optional<EtcdServer> etcd_;
  std::unique_ptr<etcdclient::Client> theirs_, ours_;
  MemberId self_;  // our member
};

TEST_F(DowngradeProcessTest, WorksWithEitherServerAsLeader) {
  ASSERT_TRUE(Await("none at 3.6.0")) << members_.Log("q");
  const auto enabled = ours_->Downgrade(DowngradeRequest::ENABLE, "3.5");
  ASSERT_TRUE(enabled.ok()) << enabled.error().message;
  EXPECT_EQ(enabled->version(), "3.6");
  EXPECT_TRUE(Await("3.5.0 at 3.5.0")) << "etcd lowers it\n" << etcd_->Log();
  EXPECT_TRUE(EtcdIsReady()) << etcd_->Log();

  ASSERT_TRUE(WaitFor([&] { return theirs_->MoveLeader(etcd_->endpoint(), self_).ok(); }));
  EXPECT_EQ(Put(*ours_, "key", "value"), "");
  const auto cancelled = theirs_->Downgrade(DowngradeRequest::CANCEL, "");
  ASSERT_TRUE(cancelled.ok()) << cancelled.error().message;
  EXPECT_EQ(cancelled->version(), "3.5");
  EXPECT_TRUE(Await("none at 3.6.0")) << "ours raises it again\n" << members_.Log("q");

  const auto again = theirs_->Downgrade(DowngradeRequest::ENABLE, "3.5");
  ASSERT_TRUE(again.ok()) << again.error().message;
  EXPECT_TRUE(Await("3.5.0 at 3.5.0")) << "ours lowers it\n" << members_.Log("q");
  EXPECT_TRUE(EtcdIsReady()) << etcd_->Log();
  EXPECT_TRUE(SameData());
  EXPECT_EQ(Shown(), "3.5.0 at 3.5.0") << "it goes on, because no member runs 3.5";
}

}  // namespace
}  // namespace quorate::test
