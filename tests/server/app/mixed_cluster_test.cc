// A member of ours and a real etcd 3.6 in one cluster: what speaks to etcd speaks to Quorate, peers
// included.

#include "tests/foundation/net/fixture.h"
#include "tests/peers/etcd.h"
#include "tests/server/app/certificate_flags.h"
#include "tests/server/app/members.h"
#include "tests/support/wait.h"

namespace quorate::test {
namespace {

// The hash over everything that a member has stored.
std::uint32_t ContentHash(etcdclient::Client& client, const std::string& endpoint) {
  constexpr etcdclient::Method kHash{"/etcdserverpb.Maintenance/Hash", true};
  const auto answer = client.Call<etcdserverpb::HashResponse>(kHash, etcdserverpb::HashRequest(),
                                                              {.endpoint = endpoint});
  EXPECT_TRUE(answer.ok()) << answer.error().message;
  return answer.ok() ? answer->hash() : 0;
}

// Both with and without TLS between the members.
class MixedClusterTest : public testing::TestWithParam<bool> {
 protected:
  MixedClusterTest() {
    if (GetParam()) members_.Secure(MutualTls(certificates_), certificates_.Client(true));
  }

  std::string EtcdPeerUrl() const {
    return (GetParam() ? "https://127.0.0.1:" : "http://127.0.0.1:") + std::to_string(ports_.peer);
  }
  // Clients of etcd always connect without TLS.
  std::vector<std::string> EtcdFlags(std::vector<std::string> flags) const {
    if (!GetParam()) return flags;
    const std::vector<std::string> tls = PeerTls(certificates_);
    flags.insert(flags.end(), tls.begin(), tls.end());
    flags.push_back("--listen-peer-urls=" + EtcdPeerUrl());
    flags.push_back("--initial-advertise-peer-urls=" + EtcdPeerUrl());
    return flags;
  }

  const net::Certificates certificates_;
  const EtcdServer::Ports ports_;
  Members members_{{"q"}};
};

INSTANTIATE_TEST_SUITE_P(PlainAndTls, MixedClusterTest, testing::Bool());

TEST_P(MixedClusterTest, OursJoinsARealEtcdFollowsItAndTakesOver) {
  ASSERT_NE(Part("etcd"), "") << kNoEtcd;
  EtcdServer etcd(Part("etcd"), EtcdFlags({"--initial-cluster=default=" + EtcdPeerUrl()}), ports_);
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  auto client = etcdclient::MakeClient({.endpoints = {etcd.endpoint()}}).value();
  for (int i = 0; i < 20; ++i) ASSERT_EQ(Put(*client, "k" + std::to_string(i), "v"), "");

  const auto added = client->MemberAdd({members_.PeerUrl("q")}, true);
  ASSERT_TRUE(added.ok()) << added.error().message;
  std::vector<std::string> flags = {
      "--initial-cluster-state=existing",
      "--initial-cluster=default=" + EtcdPeerUrl() + ",q=" + members_.PeerUrl("q")};
  members_.Start("q", {"q"}, flags);
  const MemberId id{added->member().id()};
  ASSERT_TRUE(WaitFor([&] { return client->MemberPromote(id).ok(); }, std::chrono::seconds(30)))
      << members_.Log("q");
  ASSERT_TRUE(members_.AwaitHealthy("q")) << members_.Log("q");

  const auto ours = members_.Connect({"q"});
  EXPECT_EQ(Get(*ours, "k7"), "v");
  EXPECT_EQ(Put(*ours, "through-us", "1"), "") << "a proposal passed on to the real leader";
  EXPECT_EQ(Get(*client, "through-us"), "1");
  const auto equal = [&] {
    const auto theirs = client->HashKv(etcd.endpoint(), Revision{});
    const auto own = ours->HashKv(members_.Endpoint("q"), Revision{});
    return theirs.ok() && own.ok() && theirs->hash() == own->hash();
  };
  EXPECT_TRUE(WaitFor(equal));

  EXPECT_TRUE(WaitFor([&] { return client->MoveLeader(etcd.endpoint(), id).ok(); }))
      << members_.Log("q");
  EXPECT_EQ(Put(*client, "under-us", "2"), "") << "etcd passes it on to our leader";
  EXPECT_EQ(Get(*ours, "under-us"), "2");
  EXPECT_TRUE(WaitFor(equal));
  EXPECT_TRUE(WaitFor([&] {
    return ContentHash(*client, etcd.endpoint()) == ContentHash(*ours, members_.Endpoint("q"));
  })) << "members, versions and leases are equal as well";
}

// The follower joins so late that the leader has forgotten the entries it would need, and gets a
// snapshot: a database, and within the message the JSON of etcd's old store, without which etcd
// panics. It must also start again from what it kept of that.
TEST_P(MixedClusterTest, ARealEtcdTakesASnapshotFromUsAndStartsAgainFromIt) {
  ASSERT_NE(Part("etcd"), "") << kNoEtcd;
  members_.Start("q", {"q"}, {"--snapshot-count=50", "--snapshot-catchup-entries=5"});
  ASSERT_TRUE(members_.AwaitHealthy("q")) << members_.Log("q");
  const auto ours = members_.Connect({"q"});
  for (int i = 0; i < 300; ++i) ASSERT_EQ(Put(*ours, "k" + std::to_string(i), "v"), "");
  // etcd joins no cluster that has not agreed on a version yet.
  ASSERT_TRUE(WaitFor(
      [&] { return members_.Http("q", "/version").find("not_decided") == std::string::npos; }));

  const std::string url = EtcdPeerUrl();
  const auto added = ours->MemberAdd({url}, true);
  ASSERT_TRUE(added.ok()) << added.error().message;
  EtcdServer etcd(Part("etcd"),
                  EtcdFlags({"--initial-cluster-state=existing",
                             "--initial-cluster=default=" + url + ",q=" + members_.PeerUrl("q")}),
                  ports_);
  const MemberId id{added->member().id()};
  EXPECT_EQ(HttpsGet(members_.PeerUrl("q"), "/downgrade/enabled", certificates_.Client(true)),
            "false");
  ASSERT_TRUE(WaitFor([&] { return ours->MemberPromote(id).ok(); }, std::chrono::seconds(30)))
      << etcd.Log() << members_.Log("q");
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  EXPECT_NE(etcd.Log().find("applied snapshot"), std::string::npos) << etcd.Log();
  const auto theirs = etcdclient::MakeClient({.endpoints = {etcd.endpoint()}}).value();
  EXPECT_EQ(Get(*theirs, "k7"), "v");
  EXPECT_EQ(Put(*theirs, "after", "1"), "");

  etcd.Kill();
  etcd.Restart();
  ASSERT_TRUE(etcd.AwaitHealthy()) << etcd.Log();
  EXPECT_EQ(Get(*theirs, "k299"), "v");
  EXPECT_EQ(theirs->MemberList(true)->members_size(), 2);
  EXPECT_TRUE(WaitFor([&] {
    const auto there = theirs->HashKv(etcd.endpoint(), Revision{});
    const auto here = ours->HashKv(members_.Endpoint("q"), Revision{});
    return there.ok() && here.ok() && there->hash() == here->hash();
  }));
}

}  // namespace
}  // namespace quorate::test
