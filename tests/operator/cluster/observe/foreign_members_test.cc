// What the operator learns from members that it did not add, and when it does not trust them.
#include "operator/cluster/observe/foreign_members.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "foundation/base/bytes.h"
#include "operator/kube/resource.h"
#include "tests/sim/clock.h"
#include "tests/sim/kube_api.h"

namespace quorate::op::observe {
namespace {

using google::protobuf::MessageLite;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// An etcd whose members answer at some endpoints, by member id.
struct OldEtcd {
  std::uint64_t cluster = 0xcafe;
  std::map<std::string, std::uint64_t> answering;
  std::vector<etcdserverpb::Member> members;
  bool authenticates = false;
  std::vector<std::string> asked;  // endpoints

  void Add(std::uint64_t id, const std::string& host, bool answers) {
    etcdserverpb::Member& member = members.emplace_back();
    member.set_id(id);
    member.set_name(host);
    member.add_peerurls("http://" + host + ":2380");
    member.add_clienturls("http://" + host + ":2379");
    if (answers) answering["http://" + host + ":2379"] = id;
  }
};

class OldEtcdClient final : public etcdclient::Client {
 public:
  explicit OldEtcdClient(OldEtcd& etcd) : etcd_(etcd) {}

  Status Unary(const etcdclient::Method& method, const MessageLite&, MessageLite& response,
               const etcdclient::CallOptions& options) override {
    etcd_.asked.push_back(options.endpoint);
    const auto found = etcd_.answering.find(options.endpoint);
    if (found == etcd_.answering.end()) return Error{Code::kUnavailable, "connection refused"};
    const std::string path = method.path;
    if (path == etcdclient::kStatus.path) {
      auto& status = static_cast<etcdserverpb::StatusResponse&>(response);
      status.mutable_header()->set_cluster_id(etcd_.cluster);
      status.mutable_header()->set_member_id(found->second);
      status.set_leader(1);
      status.set_version("3.5.16");
    } else if (path == etcdclient::kMemberList.path) {
      auto& list = static_cast<etcdserverpb::MemberListResponse&>(response);
      list.mutable_header()->set_cluster_id(etcd_.cluster);
      for (const auto& member : etcd_.members) *list.add_members() = member;
    } else if (etcd_.authenticates) {
      return Error{Code::kInvalidArgument, "etcdserver: user name is empty"};
    }
    return {};
  }
  Result<std::unique_ptr<etcdclient::Stream>> Open(const etcdclient::Method&,
                                                   const etcdclient::CallOptions&) override {
    return Error{Code::kUnavailable, "there are no streams"};
  }
  std::vector<std::string> endpoints() const override { return {}; }
  void SetEndpoints(std::vector<std::string>) override {}

 private:
  OldEtcd& etcd_;
};

class ForeignMembersTest : public testing::Test {
 protected:
  ForeignMembersTest() {
    desired_.cluster.meta.name = "a";
    desired_.cluster.meta.namespace_name = "db";
    desired_.cluster.spec.tls.mode = api::TlsMode::kNone;
    desired_.cluster.spec.bootstrap.emplace().migrate_from = {{"http://m0:2379"}, {}};
    etcd_.Add(1, "m0", true);
    etcd_.Add(2, "m1", true);
    etcd_.Add(3, "m2", false);
  }

  const plan::OutsideFacts& Observe() {
    const Connector connect =
        [this](const etcdclient::Options&) -> Result<std::unique_ptr<etcdclient::Client>> {
      return std::unique_ptr<etcdclient::Client>(std::make_unique<OldEtcdClient>(etcd_));
    };
    ObserveForeignMembers(desired_, connect, cert_store_, std::chrono::seconds(1), observed_);
    return observed_.outside;
  }
  void AddSlot(const std::string& name, std::uint64_t member_id) {
    plan::Slot& slot = observed_.slots.emplace_back();
    slot.object.meta.name = name;
    slot.object.status.member_id = ToHex(member_id);
  }

  sim::Clock clock_;
  sim::KubeApi api_{clock_, 1};
  kube::Client client_{api_, clock_, {}};
  pki::CertificateStore cert_store_{client_, clock_};
  OldEtcd etcd_;
  plan::Desired desired_;
  plan::Observed observed_;
};

TEST_F(ForeignMembersTest, OneEndpointLeadsToAllMembers) {
  const plan::OutsideFacts& outside = Observe();
  EXPECT_EQ(outside.problem, "");
  EXPECT_EQ(outside.cluster_id, ClusterId{0xcafe});
  ASSERT_TRUE(observed_.members);
  EXPECT_EQ(observed_.members->size(), 3u);
  ASSERT_EQ(outside.servers.size(), 2u) << "m2 does not answer";
  EXPECT_EQ(outside.servers[1].endpoint, "http://m1:2379");
  EXPECT_EQ(outside.servers[1].etcd_version, "3.5.16");
  EXPECT_EQ(outside.servers[1].facts.version, "") << "that is Quorate's";
}

TEST_F(ForeignMembersTest, ReportsWhyTheMembersAreUnknown) {
  etcd_.answering.clear();
  EXPECT_THAT(Observe().problem, HasSubstr("no member is responding: connection refused"));
  EXPECT_FALSE(observed_.members);
}

TEST_F(ForeignMembersTest, AMissingSecretIsNamed) {
  desired_.cluster.spec.bootstrap->migrate_from->secret_ref = api::LocalRef{"old-certificates"};
  EXPECT_EQ(Observe().problem, "Secret old-certificates does not exist; create it");
  EXPECT_THAT(etcd_.asked, IsEmpty());
}

TEST_F(ForeignMembersTest, AnEtcdWithUsersIsNotJoinedWithoutCredentials) {
  etcd_.authenticates = true;
  EXPECT_THAT(Observe().problem, HasSubstr("set spec.auth.useRootPassword"));
}

TEST_F(ForeignMembersTest, AnotherClusterAtTheSameAddressIsNotTrusted) {
  observed_.annotated_cluster_id = ToHex(0xbeef);
  EXPECT_THAT(Observe().problem, HasSubstr("belongs to cluster"));
  EXPECT_FALSE(observed_.members);
  EXPECT_THAT(observed_.outside.servers, IsEmpty());
}

// Reinstalling a chart creates an empty etcd with the IDs of the old one. Its member list would
// look as if all migrated members had been removed.
TEST_F(ForeignMembersTest, AReinstalledSourceClusterIsNotTrusted) {
  observed_.annotated_cluster_id = ToHex(0xcafe);
  AddSlot("a-x1", 4);
  EXPECT_THAT(Observe().problem, HasSubstr("lacks the members of this cluster"));
  EXPECT_FALSE(observed_.members);
}

TEST_F(ForeignMembersTest, NothingIsQueriedOnceTheSourceMembersAreGone) {
  observed_.annotated_cluster_id = ToHex(0xcafe);
  AddSlot("a-x1", 4);
  observed_.members = {{MemberId{4}, "a-x1", {"http://a-x1.a-peer.db.svc:2380"}, {}, false}};
  Observe();
  EXPECT_THAT(etcd_.asked, IsEmpty());
}

TEST_F(ForeignMembersTest, AMemberAddedByHandIsAskedOnlyIfItIsToBeRemoved) {
  desired_.cluster.spec.bootstrap.reset();
  observed_.members = {{MemberId{2}, "m1", {"http://m1:2380"}, {"http://m1:2379"}, false}};
  Observe();
  EXPECT_THAT(etcd_.asked, IsEmpty());
  desired_.cluster.spec.repair.foreign_members = api::ForeignMembers::kRemove;
  EXPECT_EQ(Observe().servers.size(), 1u);
  EXPECT_THAT(etcd_.asked, ElementsAre("http://m1:2379"));
}

}  // namespace
}  // namespace quorate::op::observe
